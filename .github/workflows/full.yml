name: Full test

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  # The release workflow calls this one.
  workflow_call:

permissions:
  contents: read

jobs:
  checks:
    name: All clients and Apache Kafka
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 20
          cache: npm
      # Tests of the default ports run in network namespaces, which Ubuntu restricts.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: bash .ci/run --full
