import type { JsonSchema, Of, Schema } from './schema.ts'
import type { StreamedJson } from './streamed-json.ts'

export type Method = 'GET' | 'POST' | 'PUT' | 'DELETE'

/** A text body in one of several formats, which the route parses itself. */
export interface TextBody {
  /** The schema of each media type. */
  readonly mediaTypes: Readonly<Record<string, JsonSchema>>
  readonly description: string
}

type QuerySchemas = Readonly<Record<string, Schema<unknown>>>
type Query<Q extends QuerySchemas> = { readonly [K in keyof Q]?: Of<Q[K]> }

/** A validated request. `C` is the context that all routes share. */
export interface Call<C, Q, B> {
  readonly context: C
  /** The path parameters. */
  readonly params: Readonly<Record<string, string>>
  readonly query: Q
  readonly body: B
  /** The media type of a {@link TextBody}. */
  readonly mediaType: string
  /** Registers a listener that is called once if the client disconnects before the response. */
  onAbandoned(listener: () => void): void
}

export interface RouteOptions<C, Q extends QuerySchemas, B, A> {
  readonly method: Method
  /** `/topics/{name}/records` */
  readonly path: string
  /** The operation name in generated clients. Only documented routes have one. */
  readonly operationId?: string
  readonly summary?: string
  readonly query?: Q
  /** The schema of a JSON request body. */
  readonly body?: Schema<B>
  /** Replaces `JSON.parse` for a body with users' values, which must stay exact. It must yield to the event loop. */
  readonly parseJson?: (text: string) => Promise<unknown>
  /** Replaces `JSON.stringify` for a response with users' values. */
  readonly stringify?: (value: unknown) => string
  readonly textBody?: TextBody
  /** The media type of a body that the handler gets as a Buffer. */
  readonly binaryType?: string
  /** The schema of the JSON response (default: any JSON), or the media type of a text or binary one. */
  readonly responseSchema?: Schema<A> | { readonly mediaType: string }
  readonly handle: (call: Call<C, Query<Q>, B>) => A | Promise<A | StreamedJson>
}

/** An API operation. The same definition drives dispatch, validation and the OpenAPI document. */
export interface Route<C> {
  readonly method: Method
  readonly path: string
  /** The path segments; those in braces are parameters. */
  readonly segments: readonly string[]
  readonly operationId?: string
  readonly summary?: string
  readonly query: Readonly<Record<string, JsonSchema>>
  readonly body: JsonSchema | undefined
  readonly parseJson?: (text: string) => Promise<unknown>
  readonly stringify?: (value: unknown) => string
  readonly textBody: TextBody | undefined
  readonly binaryType?: string
  readonly responseSchema: JsonSchema | { readonly mediaType: string }
  readonly handle: (call: Call<C, Readonly<Record<string, unknown>>, unknown>) => unknown
}

export function route<C, A, Q extends QuerySchemas = Record<never, never>, B = undefined>(
  options: RouteOptions<C, Q, B, A>,
): Route<C> {
  const { path, query, body, textBody, responseSchema = {}, handle } = options
  return {
    ...options,
    segments: path.split('/').slice(1),
    query: query ?? {},
    body,
    textBody,
    responseSchema,
    // Safe because the router validates each request against this route's schemas.
    handle: handle as Route<C>['handle'],
  }
}

/** Prefixes the paths of routes, for example with `/console/api`. */
export const withPrefix = <C>(root: string, routes: readonly Route<C>[]): readonly Route<C>[] =>
  routes.map((each) => ({
    ...each,
    path: `${root}${each.path}`,
    segments: [...root.split('/').slice(1), ...each.segments],
  }))

export const isParameter = (segment: string): boolean => segment.startsWith('{')
export const parameterName = (segment: string): string => segment.slice(1, -1)
