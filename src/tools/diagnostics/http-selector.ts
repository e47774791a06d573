/**
 * Selects schema registry requests, for example `GET /schemas/ids/*`. The method is optional. `*`
 * matches one path segment and `**` matches the rest of the path.
 */
export type HttpSelector = `${'' | 'GET ' | 'POST ' | 'PUT ' | 'DELETE '}/${string}`

export const HTTP_SELECTOR = /^(?:(GET|POST|PUT|DELETE) )?(\/\S*)$/
const ANY = '*'
const ALL = '**'

export const isHttpSelector = (text: string): text is HttpSelector => HTTP_SELECTOR.test(text)

/** Creates a predicate on the method and path of a request. */
export function httpMatcher(selector: HttpSelector): (method: string, path: string) => boolean {
  const [, method, path = ''] = HTTP_SELECTOR.exec(selector) ?? []
  const wanted = partsOf(path)
  return (requestMethod, requestPath) => {
    if (method !== undefined && method !== requestMethod) return false
    const parts = partsOf(requestPath)
    const end = wanted.indexOf(ALL)
    if (end < 0 ? parts.length !== wanted.length : parts.length < end) return false
    const prefix = end < 0 ? wanted : wanted.slice(0, end)
    return prefix.every((part, i) => part === ANY || part === parts[i])
  }
}

/** The paths that the registry serves. They are listed here because its code loads on demand. */
const REGISTRY_PATHS = [
  '/',
  '/compatibility/subjects/*/versions',
  '/compatibility/subjects/*/versions/*',
  '/config',
  '/config/*',
  '/contexts',
  '/contexts/*',
  '/mode',
  '/mode/*',
  '/schemas',
  '/schemas/types',
  '/schemas/guids/*',
  '/schemas/guids/*/ids',
  '/schemas/ids/*',
  '/schemas/ids/*/schema',
  '/schemas/ids/*/subjects',
  '/schemas/ids/*/versions',
  '/subjects',
  '/subjects/*',
  '/subjects/*/metadata',
  '/subjects/*/versions',
  '/subjects/*/versions/*',
  '/subjects/*/versions/*/schema',
  '/subjects/*/versions/*/referencedby',
  '/v1/metadata/id',
  '/v1/metadata/version',
]

/** Whether a selector can match a path that the registry serves, with or without a context prefix. */
export function selectsRegistryPath(selector: HttpSelector): boolean {
  const path = selector.slice(selector.indexOf('/')) as HttpSelector
  const [given, matches] = [path.split('/'), httpMatcher(path)]
  return REGISTRY_PATHS.flatMap((each) => [each, `/contexts/*${each}`]).some((served) => {
    // A served path becomes an example when its wildcards take the selector's own values.
    const example = served.split('/').map((part, i) => (part === ANY && given[i]) || part)
    return matches('GET', example.join('/'))
  })
}

/** Splits before decoding, because a slash in a subject name is sent as %2F. */
const partsOf = (path: string): readonly string[] => path.split('/').slice(1).map(decoded)

function decoded(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    return part
  }
}
