import { fetchingReplica } from '../../../../protocol/fetch-replica.ts'
import type { FetchRequest, FetchResponse } from '../../../../protocol/schema/fetch.ts'
import type { JournalEntry } from '../../journal-entry.ts'

/** Maximum number of topics to remember. Beyond it, every topic counts as read. */
const MAX_TOPICS = 10_000

/** The topics from which clients have received records. */
export class TopicReads {
  /** Names or ids, depending on the version of the response. */
  readonly #topics = new Set<string>()

  add({ api, request, response }: JournalEntry): void {
    if (response === undefined || (api !== 'Fetch' && api !== 'ShareFetch')) return
    if (api === 'Fetch' && fetchingReplica(request as FetchRequest) >= 0) return
    for (const { topic, topicId, partitions } of (response as FetchResponse).responses) {
      const hasRecords = partitions.some(({ records }) => records !== null && records.length > 0)
      if (hasRecords && this.#topics.size < MAX_TOPICS) {
        this.#topics.add(api === 'Fetch' && topic ? topic : topicId)
      }
    }
  }

  /** Counts topics as read, because they existed before reads were observed. */
  assumeRead(names: readonly string[]): void {
    for (const name of names.slice(0, MAX_TOPICS)) this.#topics.add(name)
  }

  has({ name, id }: { readonly name: string; readonly id: string }): boolean {
    return this.#topics.has(name) || this.#topics.has(id) || this.#topics.size >= MAX_TOPICS
  }

  clear(): void {
    this.#topics.clear()
  }
}
