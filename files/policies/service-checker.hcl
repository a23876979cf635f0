# The failover checkers write their reports and the lease for moving a name. They read which sites are held.
path "operations/data/failover/*" {
  capabilities = ["create", "read", "update"]
}

path "operations/metadata/failover/*" {
  capabilities = ["list"]
}

path "operations/data/holds/*" {
  capabilities = ["read"]
}

path "operations/metadata/holds/*" {
  capabilities = ["list"]
}

# Before a booked downtime, the checker of that site makes its node step down.
path "operations/data/bookings/*" {
  capabilities = ["read"]
}

path "operations/data/takeover/*" {
  capabilities = ["read"]
}

path "sys/step-down" {
  capabilities = ["update", "sudo"]
}

path "auth/token/renew-self" {
  capabilities = ["update"]
}
