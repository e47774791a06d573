import type { RecordQuery } from '../../admin/views.js'
import type { Of } from '../../http/schema.js'
import type { Records } from '../../operations/models.js'
import type { Operations, TopicToCreate } from '../../operations/operations.js'
import type { RecordSeed } from '../../record-io/values/record-seed.js'
import { type ControlClient, path } from './control-client.js'

type Result<Name extends keyof Operations> = ReturnType<Operations[Name]>

/** Operations over the control API, which bypass faults and the journal. */
export class ControlOperations implements Operations {
  constructor(private readonly api: ControlClient) {}

  topics(): Result<'topics'> {
    return this.api.get('/topics')
  }

  topic(name: string): Result<'topic'> {
    return this.api.get(path`/topics/${name}`)
  }

  createTopic(topic: TopicToCreate): Result<'createTopic'> {
    return this.api.post('/topics', topic)
  }

  deleteTopic(name: string): Result<'deleteTopic'> {
    return this.api.delete(path`/topics/${name}`)
  }

  /** Returns records ordered by partition and offset. */
  records(topic: string, query: RecordQuery): Promise<Of<typeof Records>> {
    return this.api.get(path`/topics/${topic}/records`, { ...query })
  }

  produce(topic: string, records: readonly RecordSeed[]): Result<'produce'> {
    // The command serializes records itself, with the same result over either connection.
    return this.api.post(path`/topics/${topic}/records`, {
      records,
      keySchema: null,
      valueSchema: null,
    })
  }

  groups(): Result<'groups'> {
    return this.api.get('/groups')
  }

  group(groupId: string): Result<'group'> {
    return this.api.get(path`/groups/${groupId}`)
  }

  deleteGroup(groupId: string): Result<'deleteGroup'> {
    return this.api.delete(path`/groups/${groupId}`)
  }

  offsets(groupId: string, topic?: string): Result<'offsets'> {
    return this.api.get(path`/groups/${groupId}/offsets`, { topic })
  }

  commitOffsets(groupId: string, offsets: object): Result<'commitOffsets'> {
    return this.api.put(path`/groups/${groupId}/offsets`, { offsets })
  }

  transactions(): Result<'transactions'> {
    return this.api.get('/transactions')
  }

  fenceProducer(transactionalId: string): Result<'fenceProducer'> {
    return this.api.post(path`/transactions/${transactionalId}/fence`)
  }
}
