import { isParameter, parameterName, type Route } from './route.ts'
import { JSON_TYPE } from './router.ts'
import { anything, list, object, type Schema, text } from './schema.ts'

const STATUS_TEXTS = {
  400: 'The request is invalid',
  401: 'The token is missing or invalid',
  403: 'The Host header is not allowed, or the request is cross-origin',
  404: 'The resource does not exist',
  405: 'The method is not allowed for this path',
  408: 'The request timed out',
  409: 'The request conflicts with the current state; the code is a Kafka error name where one applies',
  413: 'The body is too large',
  415: 'The content type, charset or content encoding is not supported',
  431: 'The headers are too large',
  500: 'Internal server error',
  503: 'Too many requests are in flight, or the broker has failed',
} as const

/** The body of every error response. */
const Failure = object({
  error: {
    type: 'object',
    properties: {
      code: text('A machine-readable code: a Kafka error name, or a code specific to this API.'),
      message: text(),
      advice: list(text(), 'The lines of the message that are remedies.'),
      optionNames: list(text(), 'The words that are names of options, if the message has them.'),
      saw: anything('The state that was observed when a wait timed out.'),
    },
    required: ['code', 'message'],
  } as Schema<{ readonly code: string; readonly message: string; readonly saw?: unknown }>,
})

export interface ApiInfo {
  readonly title: string
  readonly version: string
  readonly description: string
}

/** Generates the OpenAPI 3.1 document for the routes. */
export function openApi<C>(
  info: ApiInfo,
  routes: readonly Route<C>[],
): Readonly<Record<string, unknown>> {
  const paths: Record<string, Record<string, unknown>> = {}
  for (const route of routes) {
    paths[route.path] ??= {}
    paths[route.path]![route.method.toLowerCase()] = operation(route)
  }
  return {
    openapi: '3.1.0',
    info,
    paths,
    // The empty requirement makes the token optional.
    security: [{}, { token: [] }],
    components: {
      securitySchemes: {
        token: {
          type: 'http',
          scheme: 'bearer',
          description: 'Required if the broker was started with a token.',
        },
      },
      schemas: { Failure },
      responses: Object.fromEntries(
        Object.entries(STATUS_TEXTS).map(([status, description]) => [
          `Failure${status}`,
          {
            description,
            content: { [JSON_TYPE]: { schema: { $ref: '#/components/schemas/Failure' } } },
          },
        ]),
      ),
    },
  }
}

function operation<C>(route: Route<C>): Readonly<Record<string, unknown>> {
  const { operationId, summary, responseSchema } = route
  const parameters = parametersOf(route)
  const content =
    'mediaType' in responseSchema
      ? { [responseSchema.mediaType as string]: { schema: { type: 'string' } } }
      : { [JSON_TYPE]: { schema: responseSchema } }
  return {
    operationId,
    summary,
    ...(parameters.length === 0 ? {} : { parameters }),
    ...requestBody(route),
    responses: {
      200: { description: 'Success', content },
      ...Object.fromEntries(
        Object.keys(STATUS_TEXTS).map((status) => [
          status,
          { $ref: `#/components/responses/Failure${status}` },
        ]),
      ),
    },
  }
}

function parametersOf<C>({ segments, query }: Route<C>): readonly Record<string, unknown>[] {
  return [
    ...segments.filter(isParameter).map((segment) => ({
      name: parameterName(segment),
      in: 'path',
      required: true,
      schema: { type: 'string' },
    })),
    ...Object.entries(query).map(([name, schema]) => ({ name, in: 'query', schema })),
  ]
}

function requestBody<C>({ body, textBody }: Route<C>): Readonly<Record<string, unknown>> {
  if (body === undefined && textBody === undefined) return {}
  const content =
    body === undefined
      ? Object.fromEntries(
          Object.entries(textBody!.mediaTypes).map(([type, schema]) => [type, { schema }]),
        )
      : { [JSON_TYPE]: { schema: body } }
  const description = textBody === undefined ? {} : { description: textBody.description }
  return { requestBody: { required: body !== undefined, ...description, content } }
}
