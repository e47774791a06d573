import { yieldToEventLoop } from '../../env/time/scheduler.ts'

/** The number of characters after which a chunk is sent, and other clients are served. */
const CHUNK_LENGTH = 64 * 1024

/** A JSON object with a list that can be too large for one string. Its text is generated while the client reads it. */
export class StreamedJson {
  private readonly listName: string
  private readonly items: Iterable<object>
  private readonly otherFields: object

  /** @param items creates each item on demand */
  constructor(listName: string, items: Iterable<object>, otherFields: object) {
    this.listName = listName
    this.items = items
    this.otherFields = otherFields
  }

  /** Yields the text of `JSON.stringify`, with the list as the first field. */
  async *chunks(): AsyncGenerator<string> {
    const withoutItems = JSON.stringify({ [this.listName]: [], ...this.otherFields })
    let chunk = `{${JSON.stringify(this.listName)}:[`
    const ending = withoutItems.slice(chunk.length)
    let separator = ''
    for (const item of this.items) {
      chunk += separator + JSON.stringify(item)
      separator = ','
      if (chunk.length < CHUNK_LENGTH) continue
      yield chunk
      chunk = ''
      await yieldToEventLoop()
    }
    yield chunk + ending
  }
}
