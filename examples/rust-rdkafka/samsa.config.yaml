# Each test has its own topic, because cargo runs tests in parallel.
seed:
  topics:
    orders:
    retried-orders:
