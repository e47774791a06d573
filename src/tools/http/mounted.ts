import type { HttpHandler, HttpHead } from '../../env/net/http.ts'

export type MountedHandler = Pick<HttpHandler, 'admit' | 'respond'>

/**
 * Combines several handlers on one server.
 *
 * @param handlers by path prefix; the first match wins, and `/console` also matches `/console/topics`
 * @param rest handles all other paths, and requests that cannot be parsed
 */
export function mountHandlers(
  handlers: readonly (readonly [path: string, MountedHandler])[],
  rest: HttpHandler,
): HttpHandler {
  const handlerOf = ({ target }: HttpHead): MountedHandler => {
    const [requestPath = ''] = target.split('?', 1)
    return (
      handlers.find(([path]) => requestPath === path || requestPath.startsWith(`${path}/`))?.[1] ??
      rest
    )
  }
  return {
    admit: (head) => handlerOf(head).admit(head),
    respond: (request) => handlerOf(request).respond(request),
    refuse: (...refusal) => rest.refuse(...refusal),
  }
}
