"""What modules run on hosts. Needs only the standard library."""
