/** Broker configs that make groups rebalance quickly. */
export const SHORT_TIMEOUTS = {
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.assignment.interval.ms': '0',
  'group.streams.min.heartbeat.interval.ms': '100',
  'group.streams.heartbeat.interval.ms': '200',
  'group.streams.min.session.timeout.ms': '1000',
  'group.streams.session.timeout.ms': '6000',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '200',
}
