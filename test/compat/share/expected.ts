/** Formats each record as its value and delivery count: `0 x1`. */
const delivered = (values: readonly number[], count: number) =>
  values.map((value) => `${value} x${count}`)

/** The expected results, as observed against Apache Kafka. */
export const EXPECTED: Record<string, unknown> = {
  implicit_acknowledgement: {
    first: ['0 x1', '1 x1'],
    misused: 'IllegalStateException',
    committed: ['0 done'],
    committed_again: [],
    second: ['2 x1', '3 x1'],
    third: ['4 x1'],
    fourth: ['5 x1'],
    callbacks: ['0 null', '1 null', '2 null', '3 null', '4 null', '5 null'],
    unfinished: ['6 x1', '7 x1'],
    after_close: ['6 x2', '7 x2'],
  },
  explicit_acknowledgement: {
    first: delivered([0, 1, 2, 3, 4, 5], 1),
    polled_too_early: 'IllegalStateException',
    committed: ['0 done'],
    acknowledged_again: 'IllegalStateException',
    second: ['1 x2', '3 x2'],
    third: ['6 x1', '7 x1', '8 x1'],
    after_close: ['7 x2', '8 x2'],
  },
  delivery_limit_of_the_broker: ['0 x1', '0 x2', '0 x3', '0 x4', '0 x5', '1 x1'],
  delivery_limit_of_a_group: ['0 x1', '0 x2', '0 x3', '1 x1'],
  released_batch: [0, 1, 2, 3, 4, 5, 6, 7].flatMap((value) =>
    [1, 2, 3, 4, 5].map((count) => `${value} x${count}`),
  ),
  unreadable_record: ['0', 'refused 1', '2', '0 done'],
  lock_timeout: {
    slow: ['0 x1', '1 x1'],
    lock: 3000,
    other: ['0', '1'],
    too_late: ['0 InvalidRecordStateException'],
  },
  renewed_locks: { renewed: ['0 x1'], callbacks: ['[[0]] null'], done: ['0 done'], other: ['1'] },
  renewal_not_allowed: { committed: ['0 InvalidRecordStateException'], next: ['0 x2'] },
  most_locks: [100, 100, 100],
  two_consumers_on_one_partition: { twice: 0, missing: 0, deliveries: [1] },
  batches: [25, 25],
  record_limit: [10, 10, 10, 10, 10],
  isolation: {
    all: ['0', '1', '2', '3', '4', '5', '6', '7', '8', '9', '10'],
    committed: ['0', '1', '4', '5'],
    closed: ['8', '9', '10'],
  },
  begins_with_the_earliest: 'old',
  begins_with_the_latest: 'new',
  begins_with_the_last_hour: 'of this hour',
}
