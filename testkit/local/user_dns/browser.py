"""Chromium on the website of the Dynamic DNS for users."""

from testkit.lab import web
from testkit.system_programs import need


def started(name, url, authority, home):
    """Start a browser that resolves only the website's name and the mock Check-in."""
    need("chromedriver")
    return web.started([authority.ca_file], {name: "127.0.0.1", "localhost": "127.0.0.1", "*": "~NOTFOUND"}, url, home)


def sign_in(browser, user):
    browser.click_words("Sign in with EGI Check-in")
    browser.wait_for("body > h1")  # Check-in's page
    browser.open(f"/complete/egi-checkin/?{user.dns.service.checkin.authorize(browser.driver.current_url, user.subject)}")
