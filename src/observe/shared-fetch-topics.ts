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
      return previous !== undefined && isEqual(previous, each) ? previous : each
    })
    this.#previous = new Map(shared.map((each) => [keyOf(each), each]))
    return shared
  }
}

const keyOf = ({ topic, topicId }: Topic): string | undefined => topic || topicId

/** Compares decoded fields. The journal is in the core chunk, which excludes optional packages. */
function isEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  const keys = Object.keys(a)
  if (keys.length !== Object.keys(b).length) return false
  return keys.every((key) => isEqual(Reflect.get(a, key), Reflect.get(b, key)))
}
