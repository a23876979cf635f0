"""Key shares and root tokens: initialise, unseal, rekey, generate root. Runs on the controller."""
