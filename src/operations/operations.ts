import type { Of } from '../http/schema.js'
import type { RecordSeed } from '../record-io/values/record-seed.js'
import type {
  CommittedOffsets,
  Done,
  Fencing,
  Group,
  Groups,
  NewOffsets,
  NewTopic,
  Produced,
  Topic,
  Topics,
  Transactions,
} from './models.js'

export type TopicToCreate = Of<typeof NewTopic> & { readonly replicationFactor?: number }

/** Common Kafka operations. Every implementation returns the control API's response types. */
export interface Operations {
  topics(): Promise<Of<typeof Topics>>
  topic(name: string): Promise<Of<typeof Topic>>
  createTopic(topic: TopicToCreate): Promise<Of<typeof Topic>>
  deleteTopic(name: string): Promise<Of<typeof Done>>
  produce(topic: string, records: readonly RecordSeed[]): Promise<Of<typeof Produced>>
  groups(): Promise<Of<typeof Groups>>
  group(groupId: string): Promise<Of<typeof Group>>
  deleteGroup(groupId: string): Promise<Of<typeof Done>>
  offsets(groupId: string, topic?: string): Promise<Of<typeof CommittedOffsets>>
  commitOffsets(
    groupId: string,
    offsets: Of<typeof NewOffsets>['offsets'],
  ): Promise<Of<typeof CommittedOffsets>>
  transactions(): Promise<Of<typeof Transactions>>
  /** Bumps the producer epoch, as a second producer with this transactional id would. */
  fenceProducer(transactionalId: string): Promise<Of<typeof Fencing>>
}
