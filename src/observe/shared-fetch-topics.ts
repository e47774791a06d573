import { isDeepStrictEqual } from '../env/values.js'

interface Topic {
  readonly topic?: string
  readonly topicId?: string
}

/**
 * Deduplicates the topics in one connection's Fetch requests, or in its responses. An idle consumer
 * repeats them in varying order, and their copies would be most of the journal's memory.
 */
export class SharedFetchTopics {
  #previous: ReadonlyMap<string | undefined, Topic> = new Map()

  /** Returns an equal list, which reuses the objects of the previous list. */
  share(topics: readonly Topic[]): readonly Topic[] {
    const shared = topics.map((each) => {
      const previous = this.#previous.get(keyOf(each))
      return previous !== undefined && isDeepStrictEqual(previous, each) ? previous : each
    })
    this.#previous = new Map(shared.map((each) => [keyOf(each), each]))
    return shared
  }
}

const keyOf = ({ topic, topicId }: Topic): string | undefined => topic || topicId
