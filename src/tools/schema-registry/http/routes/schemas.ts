import { route } from '../../../http/route.ts'
import { flag, text } from '../../../http/schema.ts'
import type { SubjectSchema } from '../../model.ts'
import { schemaEntity, versionEntity } from '../entities.ts'
import { paged, pageOf } from '../page.ts'
import {
  formatParameter,
  parseId,
  type RegistryRoute,
  SCHEMA_TEXT,
  withDeleted,
} from '../registry-route.ts'

/** Converts lazily while the response is written, because the list can be long. */
function* entitiesOf(found: readonly SubjectSchema[]): Generator<object> {
  for (const each of found) yield versionEntity(each)
}

export const schemaRoutes: readonly RegistryRoute[] = [
  route({
    method: 'GET',
    path: '/schemas',
    query: { subjectPrefix: text(), latestOnly: flag(), ...withDeleted, ...paged },
    handle: async ({ context: { registry }, query }) => {
      return entitiesOf(pageOf(await registry.schemas(query), query))
    },
  }),
  route({
    method: 'GET',
    path: '/schemas/types',
    handle: ({ context: { registry } }) => registry.types(),
  }),
]

/** A schema has the same GUID in every registry. */
export const guidRoutes: readonly RegistryRoute[] = [
  route({
    method: 'GET',
    path: '/schemas/guids/{guid}',
    query: formatParameter,
    handle: async ({ context: { registry }, params, query }) => {
      return schemaEntity(await registry.schemaByGuid(params.guid!, query))
    },
  }),
  route({
    method: 'GET',
    path: '/schemas/guids/{guid}/ids',
    handle: ({ context: { registry }, params }) => registry.idsOfGuid(params.guid!),
  }),
]

/** Ids are scoped to a context, which the subject selects. */
const inContextOf = { subject: text() }

export const idRoutes: readonly RegistryRoute[] = [
  route({
    method: 'GET',
    path: '/schemas/ids/{id}',
    query: { ...inContextOf, ...formatParameter, referenceFormat: text(), fetchMaxId: flag() },
    handle: async ({ context: { registry }, params, query }) => {
      const found = await registry.schemaById(parseId(params.id!), query)
      const entity = schemaEntity(found, query.referenceFormat)
      return query.fetchMaxId ? { ...entity, maxId: await registry.maxId(query.subject) } : entity
    },
  }),
  route({
    method: 'GET',
    path: '/schemas/ids/{id}/schema',
    query: { ...inContextOf, ...formatParameter },
    responseSchema: SCHEMA_TEXT,
    handle: async ({ context: { registry }, params, query }) => {
      return (await registry.schemaById(parseId(params.id!), query)).schema
    },
  }),
  route({
    method: 'GET',
    path: '/schemas/ids/{id}/subjects',
    query: { ...inContextOf, ...withDeleted, ...paged },
    handle: async ({ context: { registry }, params, query }) => {
      return pageOf(await registry.subjectsOfId(parseId(params.id!), query), query)
    },
  }),
  route({
    method: 'GET',
    path: '/schemas/ids/{id}/versions',
    query: { ...inContextOf, ...withDeleted, ...paged },
    handle: async ({ context: { registry }, params, query }) => {
      return pageOf(await registry.versionsOfId(parseId(params.id!), query), query)
    },
  }),
]
