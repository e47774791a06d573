topics:
  orders:
    records:
      - { key: o1, value: { id: o1, amount: 10 } }
      - { key: o2, value: { id: o2, amount: 20 } }
      - { key: o3, value: { id: o3, amount: 30 } }
  invoices: {}
