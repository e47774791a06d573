import { route } from '../../../http/route.ts'
import { flag } from '../../../http/schema.ts'
import type { CompatibilityVerdict } from '../../registry.ts'
import { schemaRequest } from '../bodies.ts'
import type { RegistryRoute } from '../registry-route.ts'

const query = { normalize: flag(), verbose: flag() }

export const compatibilityRoutes: readonly RegistryRoute[] = [
  // Checks against the versions that the subject's compatibility level selects.
  route({
    method: 'POST',
    path: '/compatibility/subjects/{subject}/versions',
    query,
    body: schemaRequest,
    handle: async ({ context: { registry }, params, query, body }) => {
      const verdict = await registry.compatibility(params.subject!, undefined, body, query)
      return verdictEntity(verdict, query)
    },
  }),
  route({
    method: 'POST',
    path: '/compatibility/subjects/{subject}/versions/{version}',
    query,
    body: schemaRequest,
    handle: async ({ context: { registry }, params, query, body }) => {
      const verdict = await registry.compatibility(params.subject!, params.version!, body, query)
      return verdictEntity(verdict, query)
    },
  }),
]

const verdictEntity = (
  { isCompatible, messages }: CompatibilityVerdict,
  { verbose = false }: { readonly verbose?: boolean },
) => ({ is_compatible: isCompatible, ...(verbose ? { messages } : {}) })
