/**
 * Returns the defaults for the client ports of a cluster. A producer can outlive a cluster at a fixed or remembered
 * port. If the next cluster assigned its id again, that cluster would discard the records of one of the two as duplicates.
 *
 * @param ports 0 only for a port that the system selects at this start
 */
export function producerIdDefaults(...ports: readonly number[]): [name: string, value: string][] {
  return ports.every((port) => port === 0) ? [] : [['samsa.producer.id.random.enable', 'true']]
}
