"""A real Keycloak as the identity provider."""
