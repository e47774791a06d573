/** Broker configs that make groups and transactions progress quickly. */
export const SHORT_TIMEOUTS = {
  'group.consumer.min.heartbeat.interval.ms': '100',
  'group.consumer.heartbeat.interval.ms': '200',
  'group.consumer.min.session.timeout.ms': '1000',
  // The timeout for a member that stops heartbeating.
  'group.consumer.session.timeout.ms': '6000',
  'group.min.session.timeout.ms': '1000',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '200',
}
