import type { Clock } from '../../src/env/time/clock.ts'
import type { Exchange, Proceed } from '../../src/network/interceptor.ts'
import { ApiKey } from '../../src/protocol/api-keys.ts'
import type { FetchRequest } from '../../src/protocol/schema/fetch.ts'
import { FetchTracker } from '../../src/tools/diagnostics/history/fetch-tracker.ts'
import { FetchWatch } from '../../src/tools/diagnostics/watch/fetch-watch.ts'

/** A FetchWatch without a broker. It feeds the trackers itself. */
export class StandaloneWatch extends FetchWatch {
  constructor(clock: Clock, topicName: (id: string) => string | undefined = () => undefined) {
    const trackers = new Map<object, FetchTracker>()
    const fetchesOf = (_: number, peer: object) => {
      if (!trackers.has(peer)) trackers.set(peer, new FetchTracker())
      return trackers.get(peer)!
    }
    super({ clock, topicName, fetchesOf })
  }

  override intercept(exchange: Exchange, proceed: Proceed) {
    const { context, request, nodeId } = exchange
    if (context.apiKey === ApiKey.Fetch) {
      this.options.fetchesOf(nodeId, context.peer).requested(request as FetchRequest, this.tracking)
    }
    return super.intercept(exchange, proceed)
  }
}
