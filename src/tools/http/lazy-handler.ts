import type { HttpHandler, HttpResponse } from '../../env/net/http.ts'
import type { MountedHandler } from './mounted.ts'

const LOAD_FAILED: HttpResponse = {
  status: 500,
  headers: { 'content-type': 'text/plain' },
  body: "Failed to load the code for this request. See the broker's log",
}

/** Loads a handler when its first request arrives. After a failure, the next request tries again. */
export function lazyHandler(
  load: () => Promise<HttpHandler>,
  onError: (error: unknown) => void,
): MountedHandler {
  let loading: Promise<HttpHandler> | undefined
  return {
    admit: async (head) => {
      try {
        loading ??= load()
        return (await loading).admit(head)
      } catch (error) {
        loading = undefined
        onError(error)
        return LOAD_FAILED
      }
    },
    respond: async (request) => (await loading!).respond(request),
  }
}
