# The lab creates these hosts only if LAB_HOSTS contains them.
spare:
  hosts:
    vault-cesnet:
    vault-lip:
