import type { PartitionImage } from '../../../src/metadata/topic.ts'
import { Client } from '../../support/cluster/client.ts'
import { Operator, type TopicPartition } from '../../support/cluster/operator.ts'
import type { SimulatedCluster } from './cluster.ts'
import { machineName } from './machine.ts'

/** Maximum time in ms for which each leader accepts records. It is too short for the ISR to shrink. */
const WRITE_MS = 900

/**
 * Moves leadership to a follower and back while the two cannot replicate from each other. The follower
 * must then replace the records of its own epoch with those of an older one. Independent random faults
 * rarely produce this sequence.
 */
export async function failBack(
  cluster: SimulatedCluster,
  partition: TopicPartition,
  { leader, replicas }: PartitionImage,
  follower: number,
): Promise<void> {
  const { network } = cluster.world
  const client = new Client(cluster, 'failback')
  const operator = new Operator(client, cluster.brokerIds, [], 0)
  const pair = [machineName(leader), machineName(follower)] as const
  client.trace(`blocks the link between ${pair.join(' and ')}`)
  network.cut(pair[0], pair[1])
  network.cut(pair[1], pair[0])
  for (const next of [follower, leader]) {
    await client.pause(client.random.fraction() * WRITE_MS)
    // A flush also writes the follower's leader epochs to disk.
    cluster.machines[follower - 1]!.flush(partition)
    await operator.moveLeader(partition, [next, ...replicas.filter((id) => id !== next)])
  }
  network.heal((from, to) => pair.includes(from) && pair.includes(to))
}
