import { isDeepStrictEqual } from '../../env/values.ts'

interface Topic {
  readonly topic?: string
  readonly topicId?: string
  readonly partitions: readonly { readonly partition?: number; readonly partitionIndex?: number }[]
}

/**
 * Deduplicates the topics in one connection's Fetch requests, or in its responses. An idle consumer
 * repeats them, and their copies would be most of the journal's memory. kafkajs shuffles the
 * partitions of each request, and can list a topic several times.
 */
export class SharedFetchTopics {
  #previous = new Map<string, object>()
  #current = new Map<string, object>()

  /** Returns an equal list, which reuses the objects of the previous list. */
  share(topics: readonly Topic[]): readonly Topic[] {
    const shared = topics.map((each) => this.#shareTopic(each))
    this.#previous = this.#current
    this.#current = new Map()
    return shared
  }

  #shareTopic(topic: Topic): Topic {
    const name = topic.topic || topic.topicId
    const indexes = topic.partitions.map((each) => each.partition ?? each.partitionIndex)
    const partitions = topic.partitions.map((each, i) => this.#reuse(`${name} ${indexes[i]}`, each))
    return this.#reuse(`${name} [${indexes}]`, { ...topic, partitions })
  }

  #reuse<Value extends object>(key: string, value: Value): Value {
    const previous = this.#previous.get(key)
    const shared = isDeepStrictEqual(previous, value) ? (previous as Value) : value
    this.#current.set(key, shared)
    return shared
  }
}
