"""Tries a release of the server, the identity provider and the DynDNS service from the controller, without any host."""
