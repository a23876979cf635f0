# A service account that may get credentials of the AppRole ${role}. All logins with the role `personal` have this policy, but
# the server ignores the rules for those who are not in the group. For its only member, the placeholder is `approle`.
path "auth/{{identity.groups.names.${group}.metadata.auth}}/role/${role}/role-id" {
  capabilities = ["read"]
}

# The server lets a request narrow the role's limits, but not widen them. Metadata has no size limit, is copied into tokens,
# and can fill the templates of policies. It is key=value or JSON, optionally in base64, so it contains one of these characters.
# The pattern ** would also refuse hvac up to release 1.0: it sends null, which OpenBao turns into "" from 2.7.4 on.
path "auth/{{identity.groups.names.${group}.metadata.auth}}/role/${role}/secret-id" {
  capabilities = ["update"]

  denied_parameters = {
    metadata = [
      "*=*", "*:*", "*0*", "*1*", "*2*", "*3*", "*4*", "*5*", "*6*", "*7*", "*8*", "*9*",
      "*a*", "*b*", "*c*", "*d*", "*e*", "*f*", "*g*", "*h*", "*i*", "*j*", "*k*", "*l*", "*m*",
      "*n*", "*o*", "*p*", "*q*", "*r*", "*s*", "*t*", "*u*", "*v*", "*w*", "*x*", "*y*", "*z*",
      "*A*", "*B*", "*C*", "*D*", "*E*", "*F*", "*G*", "*H*", "*I*", "*J*", "*K*", "*L*", "*M*",
      "*N*", "*O*", "*P*", "*Q*", "*R*", "*S*", "*T*", "*U*", "*V*", "*W*", "*X*", "*Y*", "*Z*",
    ]
  }
}
