import { apiNamed } from '../../../protocol/apis.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import { notFound } from '../../http/http-error.ts'
import { type Route, route } from '../../http/route.ts'
import {
  apiExample,
  conversationReference,
  type ErrorReference,
  errorReference,
  messageReference,
  ruleReference,
  termReference,
} from '../../protocol-reference/index.ts'
import type { ConsoleContext } from '../context.ts'
import { apiSummaries, apiView, exampleView } from './views.ts'

export interface ErrorView extends ErrorReference {
  readonly name: string
  readonly code: number
}

/** Routes for the protocol reference. */
export const referenceRoutes = (): readonly Route<ConsoleContext>[] => [
  route({ method: 'GET', path: '/reference/apis', handle: () => apiSummaries() }),
  route({
    method: 'GET',
    path: '/reference/apis/{name}',
    handle: ({ params: { name } }) => {
      const api = apiNamed(name!)
      if (api === undefined) throw notFound(`Unknown API ${name}`)
      return apiView(api)
    },
  }),
  route({
    method: 'GET',
    path: '/reference/apis/{name}/example',
    handle: async ({ params }) => {
      const name = apiNamed(params.name!)?.name
      const example = name && (await apiExample(name))
      if (!example) throw notFound(`No example is available for ${params.name}`)
      return exampleView(name, example)
    },
  }),
  route({ method: 'GET', path: '/reference/conversations', handle: () => conversationReference() }),
  route({ method: 'GET', path: '/reference/rules', handle: () => ruleReference() }),
  route({ method: 'GET', path: '/reference/terms', handle: () => termReference() }),
  route({
    method: 'GET',
    path: '/reference/messages/{name}',
    handle: async ({ params: { name } }) => {
      const message = await messageReference(name!)
      if (message === undefined) throw notFound(`Unknown message type ${name}`)
      return message
    },
  }),
  route({
    method: 'GET',
    path: '/reference/errors',
    handle: async (): Promise<readonly ErrorView[]> => {
      const texts = await errorReference()
      return Object.entries(ErrorCode).map(([name, code]) => ({
        name,
        code,
        ...texts[name as keyof typeof ErrorCode],
      }))
    },
  }),
]
