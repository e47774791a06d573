import { badRequest } from '../../../http/http-error.ts'
import { route } from '../../../http/route.ts'
import { flag, list, text } from '../../../http/schema.ts'
import { schemaRequest } from '../bodies.ts'
import { contextNamed } from '../contexts.ts'
import { versionEntity } from '../entities.ts'
import { paged, pageOf } from '../page.ts'
import {
  formatParameter,
  type RegistryRoute,
  withDeleted,
  withDeletedOnly,
} from '../registry-route.ts'

export const subjectRoutes: readonly RegistryRoute[] = [
  route({
    method: 'GET',
    path: '/subjects',
    query: { subjectPrefix: text(), ...withDeletedOnly, ...paged },
    handle: async ({ context: { registry }, query }) => {
      return pageOf(await registry.subjects(query), query)
    },
  }),
  // Looks up the version of a schema.
  route({
    method: 'POST',
    path: '/subjects/{subject}',
    query: { normalize: flag(), ...formatParameter, ...withDeleted },
    body: schemaRequest,
    handle: async ({ context: { registry }, params, query, body }) => {
      return versionEntity(await registry.lookUp(params.subject!, body, query))
    },
  }),
  route({
    method: 'DELETE',
    path: '/subjects/{subject}',
    query: { permanent: flag() },
    handle: ({ context: { registry }, params, query }) => {
      return registry.deleteSubject(params.subject!, query)
    },
  }),
  route({
    method: 'GET',
    path: '/subjects/{subject}/metadata',
    query: { key: list(text()), value: list(text()), ...formatParameter, ...withDeleted },
    handle: async ({ context: { registry }, params, query }) => {
      const properties = pairsOf(query.key ?? [], query.value ?? [])
      return versionEntity(await registry.latestWithMetadata(params.subject!, properties, query))
    },
  }),
]

/**
 * Pairs keys and values by position.
 *
 * @throws HttpError 400
 */
function pairsOf(
  keys: readonly string[],
  values: readonly string[],
): Readonly<Record<string, string>> {
  if (keys.length === values.length) {
    return Object.fromEntries(keys.map((key, i) => [key, values[i]!]))
  }
  throw badRequest(
    `the query has ${keys.length} key parameters but ${values.length} value parameters`,
  )
}

/** A context is a namespace of subjects with its own ids and settings. */
export const contextRoutes: readonly RegistryRoute[] = [
  route({
    method: 'GET',
    path: '/contexts',
    query: { contextPrefix: text(), ...paged },
    handle: async ({ context: { registry }, query }) => {
      const { contextPrefix = '' } = query
      const all = await registry.contexts()
      return pageOf(
        all.filter((each) => each.startsWith(contextPrefix)),
        query,
      )
    },
  }),
  route({
    method: 'DELETE',
    path: '/contexts/{context}',
    handle: ({ context: { registry }, params }) =>
      registry.deleteContext(contextNamed(params.context!)),
  }),
]
