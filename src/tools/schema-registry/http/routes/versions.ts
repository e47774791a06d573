import { route } from '../../../http/route.ts'
import { flag, text } from '../../../http/schema.ts'
import { schemaRequest } from '../bodies.ts'
import { registeredEntity, versionEntity } from '../entities.ts'
import { paged, pageOf } from '../page.ts'
import {
  formatParameter,
  type RegistryRoute,
  SCHEMA_TEXT,
  withDeleted,
  withDeletedOnly,
} from '../registry-route.ts'

export const versionRoutes: readonly RegistryRoute[] = [
  route({
    method: 'GET',
    path: '/subjects/{subject}/versions',
    query: { ...withDeletedOnly, ...paged },
    handle: async ({ context: { registry }, params, query }) => {
      return pageOf(await registry.versions(params.subject!, query), query)
    },
  }),
  route({
    method: 'POST',
    path: '/subjects/{subject}/versions',
    query: { normalize: flag(), ...formatParameter },
    body: schemaRequest,
    handle: async ({ context: { registry }, params, query, body }) => {
      return registeredEntity(await registry.register(params.subject!, body, query))
    },
  }),
  route({
    method: 'GET',
    path: '/subjects/{subject}/versions/{version}',
    query: { ...formatParameter, referenceFormat: text(), ...withDeleted },
    handle: async ({ context: { registry }, params, query }) => {
      const found = await registry.version(params.subject!, params.version!, query)
      return versionEntity(found, query.referenceFormat)
    },
  }),
  route({
    method: 'DELETE',
    path: '/subjects/{subject}/versions/{version}',
    query: { permanent: flag() },
    handle: ({ context: { registry }, params, query }) => {
      return registry.deleteVersion(params.subject!, params.version!, query)
    },
  }),
  route({
    method: 'GET',
    path: '/subjects/{subject}/versions/{version}/schema',
    query: { ...formatParameter, ...withDeleted },
    responseSchema: SCHEMA_TEXT,
    handle: async ({ context: { registry }, params, query }) => {
      return (await registry.version(params.subject!, params.version!, query)).schema
    },
  }),
  route({
    method: 'GET',
    path: '/subjects/{subject}/versions/{version}/referencedby',
    query: { ...withDeleted, ...paged },
    handle: async ({ context: { registry }, params, query }) => {
      return pageOf(await registry.referencedBy(params.subject!, params.version!, query), query)
    },
  }),
]
