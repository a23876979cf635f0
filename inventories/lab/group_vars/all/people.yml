# Accounts at the lab's Check-in. Without `entitlements`, tokens of the account do not have this claim.
lab_people:
  - name: alice  # operator, like bob and carol
    subject: "{{ 'alice at the lab' | hash('sha256') }}@egi.eu"
    entitlements: [urn:mace:egi.eu:group:service.egi.eu:role=operator#aai.egi.eu]
  - name: bob
    subject: "{{ 'bob at the lab' | hash('sha256') }}@egi.eu"
    entitlements: [urn:mace:egi.eu:group:service.egi.eu:role=operator#aai.egi.eu]
  - name: carol
    subject: "{{ 'carol at the lab' | hash('sha256') }}@egi.eu"
    entitlements: [urn:mace:egi.eu:group:service.egi.eu:role=operator#aai.egi.eu]
  - name: ada  # member of two VOs, with write access in both
    subject: "{{ 'ada at the lab' | hash('sha256') }}@egi.eu"
    entitlements:
      - urn:mace:egi.eu:group:vo.access.egi.eu:role=member#aai.egi.eu
      - urn:mace:egi.eu:group:vo.reading.egi.eu:role=member#aai.egi.eu
      - urn:mace:egi.eu:group:vo.reading.egi.eu:role=secrets-writer#aai.egi.eu
  - name: ben  # member of the same VOs, with write access only in the first
    subject: "{{ 'ben at the lab' | hash('sha256') }}@egi.eu"
    entitlements:
      - urn:mace:egi.eu:group:vo.access.egi.eu:role=member#aai.egi.eu
      - urn:mace:egi.eu:group:vo.reading.egi.eu:role=member#aai.egi.eu
  - name: cleo  # member of another VO
    subject: "{{ 'cleo at the lab' | hash('sha256') }}@egi.eu"
    entitlements: [urn:mace:egi.eu:group:training.egi.eu:role=member#aai.egi.eu]
  - name: dan  # not a member of a VO
    subject: "{{ 'dan at the lab' | hash('sha256') }}@egi.eu"
    entitlements: []
  - name: eve  # without the claim
    subject: "{{ 'eve at the lab' | hash('sha256') }}@egi.eu"
# Subjects of the service accounts there, by client.
lab_service_accounts:
  pipeline: 5e7c1a90-3b2d-4f68-9a41-c07d2e8b6f13@egi.eu
