"""Headless Chromium that trusts only the lab's CA, and resolves the lab's names."""

import os
import re
import subprocess
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path

from selenium import webdriver
from selenium.common.exceptions import (
    ElementClickInterceptedException,
    ElementNotInteractableException,
    StaleElementReferenceException,
    TimeoutException,
)
from selenium.webdriver.common.by import By
from selenium.webdriver.remote.webelement import WebElement
from selenium.webdriver.support.ui import WebDriverWait

from testkit.lab.hosts import Lab
from testkit.paths import ROOT

ARTEFACTS = ROOT / "artefacts/access"
PATIENCE = 60  # seconds for a page, on a busy machine
# Raised if the page was redrawn after an element was found.
REDRAWN = (StaleElementReferenceException, ElementNotInteractableException, ElementClickInterceptedException)


class Browser:
    """A user's actions in a browser.

    Args:
        driver: Chromium.
        origin: URL of the service.
    """

    def __init__(self, driver: webdriver.Chrome, origin: str) -> None:
        self.driver = driver
        self.origin = origin
        self._pictures = 0

    def open(self, path: str) -> None:
        """Go to a page of the service."""
        self.driver.get(self.origin + path)

        def loaded(driver: webdriver.Chrome) -> bool:
            # Chromium aborts its requests when a network interface is added or removed, for example by another lab.
            text = self.text()
            if "ERR_NETWORK_CHANGED" in text + str(driver.get_log("browser")):
                driver.get(self.origin + path)
                return False
            return bool(text)

        self._wait(loaded, f"the page {path}")

    def text(self) -> str:
        """Return the text of the page."""
        return str(self.driver.find_element(By.TAG_NAME, "body").text)

    def wait_for_text(self, *words: str) -> str:
        """Wait until the page contains one of these texts, and return it."""
        found: list[str] = []

        def says(_: webdriver.Chrome) -> bool:
            text = self.text()
            found[:] = [each for each in words if each in text]
            return bool(found)

        self._wait(says, f"the page to contain {' or '.join(words)}")
        return found[0]

    def wait_for(self, selector: str) -> WebElement:
        """Wait until an element with this CSS selector is visible."""
        found: list[WebElement] = []

        def there(driver: webdriver.Chrome) -> bool:
            found[:] = [each for each in driver.find_elements(By.CSS_SELECTOR, selector) if each.is_displayed()]
            return bool(found)

        self._wait(there, f"{selector}")
        return found[0]

    def click(self, selector: str) -> None:
        """Wait for an element, and click it."""

        def clicked(driver: webdriver.Chrome) -> bool:
            for element in driver.find_elements(By.CSS_SELECTOR, selector):
                if element.is_displayed() and element.is_enabled():
                    driver.execute_script("arguments[0].scrollIntoView({block: 'center'})", element)
                    element.click()
                    return True
            return False

        self._wait(clicked, f"{selector} to click")

    def type(self, selector: str, text: str) -> None:
        """Type into a field."""

        def typed(driver: webdriver.Chrome) -> bool:
            for element in driver.find_elements(By.CSS_SELECTOR, selector):
                if element.is_displayed():
                    element.clear()
                    element.send_keys(text)
                    return element.get_attribute("value") == text
            return False

        self._wait(typed, f"{selector} to type into")

    def click_words(self, words: str) -> None:
        """Click the button or link with this text."""

        def clicked(driver: webdriver.Chrome) -> bool:
            for element in driver.find_elements(By.CSS_SELECTOR, "button, a"):
                if element.is_displayed() and words in element.text:
                    element.click()
                    return True
            return False

        self._wait(clicked, f"a button or link {words!r}")

    def select_line(self, selector: str) -> str:
        """Click an element three times, and return the text that this selects."""
        box = self.wait_for(selector).rect
        place = {"x": box["x"] + box["width"] / 2, "y": box["y"] + box["height"] / 2, "button": "left", "clickCount": 3}
        for event in ("mousePressed", "mouseReleased"):
            self.driver.execute_cdp_cmd("Input.dispatchMouseEvent", {"type": event, **place})
        return str(self.driver.execute_script("return getSelection().toString()")).strip()

    def confirm(self) -> None:
        """Confirm a deletion."""
        self.click("button[data-test-confirm-button], .is-danger button, button.is-danger, .hds-button--color-critical")

    def forget(self) -> None:
        """Delete all cookies, also those of Check-in."""
        self.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})

    def sign_in(self, name: str, password: str, role: str = "") -> None:
        """Log in with OIDC. The web UI opens Check-in in a new window."""
        self.open("/ui/vault/auth?with=oidc%2F")
        self.wait_for_text("EGI Check-in, for the web UI")
        if role:
            self.type("#role", role)
        main = self.driver.current_window_handle
        self.click("#auth-submit")

        def opened(driver: webdriver.Chrome) -> bool:
            if "TypeError" in self.text():  # the page was not ready yet, so click again
                self.click("#auth-submit")
            return len(driver.window_handles) > 1

        self._wait(opened, "Check-in's window")
        self.driver.switch_to.window(next(each for each in self.driver.window_handles if each != main))
        self.type("input[name=username]", name)
        self.type("input[name=password]", password)
        self.picture("check-in")
        self.click("button[type=submit], input[type=submit]")
        self._wait(lambda driver: len(driver.window_handles) == 1, "Check-in's window to close")
        self.driver.switch_to.window(main)

    def picture(self, name: str) -> Path:
        """Save a screenshot as artefacts/access/<number>-<name>.png."""
        ARTEFACTS.mkdir(parents=True, exist_ok=True)
        self._pictures += 1
        path = ARTEFACTS / f"{self._pictures:02}-{re.sub(r'[^a-z0-9]+', '-', name.lower())}.png"
        self.driver.save_screenshot(str(path))
        return path

    def _wait(self, condition: object, what: str) -> None:
        try:
            WebDriverWait(self.driver, PATIENCE, 0.1, REDRAWN).until(condition)  # type: ignore[arg-type]
        except TimeoutException:
            picture = self.picture("failed")
            raise AssertionError(
                f"Waited {PATIENCE} s for {what}. {picture.relative_to(ROOT)} shows {self.driver.current_url}:\n"
                f"{self.text()[:2000]}\n{self.driver.get_log('browser')[-5:]}"
            ) from None


def names(lab: Lab) -> dict[str, str]:
    """Return the names and addresses that `make lab` prints for /etc/hosts."""
    instructions = (ROOT / "playbooks/lab/files/how-to-use.txt").read_text()
    lines = re.findall(r" @SUBNET@(\.\d+) (.+)$", instructions, re.MULTILINE)
    return {name: lab.subnet + octet for octet, several in lines for name in several.split()}


def chromium(lab: Lab, origin: str, home: Path) -> AbstractContextManager[Browser]:
    """Start a browser for a lab. See `started` for the arguments."""
    return started([lab.state / "ca/ca.crt"], names(lab), origin, home)


@contextmanager
def started(ca_files: list[Path], addresses: dict[str, str], origin: str, home: Path) -> Iterator[Browser]:
    """Start a browser with a new profile.

    Args:
        ca_files: the CAs that it trusts.
        addresses: the IP address of each host name.
        origin: URL of the service, such as https://vault.services.lab.test:8200.
        home: an empty directory for the profile.
    """
    trust = home / ".pki/nssdb"
    trust.mkdir(parents=True)
    imports = [["-A", "-n", f"ca-{number}", "-t", "C,,", "-i", str(file)] for number, file in enumerate(ca_files)]
    for words in (["-N", "--empty-password"], *imports):
        subprocess.run(["certutil", "-d", f"sql:{trust}", *words], check=True, capture_output=True)
    options = webdriver.ChromeOptions()
    options.binary_location = "/usr/bin/chromium"
    rules = ", ".join(f"MAP {name} {address}" for name, address in addresses.items())
    flags = [
        *("headless=new", "no-sandbox", "disable-gpu", "disable-quic", "no-first-run", "disable-background-networking"),
        *("disable-component-update", "disable-sync", "window-size=1280,900"),
        f"user-data-dir={home / 'profile'}",
        f"host-resolver-rules={rules}",
    ]
    for flag in flags:
        options.add_argument(f"--{flag}")
    service = webdriver.ChromeService("/usr/bin/chromedriver", env={**os.environ, "HOME": str(home)})
    driver = webdriver.Chrome(options=options, service=service)
    try:
        yield Browser(driver, origin)
    finally:
        driver.quit()
