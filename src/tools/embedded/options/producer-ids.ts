/**
 * Returns the defaults for a node's client port. A producer can outlive a cluster at a fixed port. If the next
 * cluster assigned its id again, that cluster would discard the records of one of the two as duplicates.
 */
export function producerIdDefaults(port: number): [name: string, value: string][] {
  return port === 0 ? [] : [['samsa.producer.id.random.enable', 'true']]
}
