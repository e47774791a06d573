brokers: 2
port: 9092
seed:
  topics:
    orders:
      records: [{ value: seeded }]
