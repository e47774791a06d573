import { route } from '../../../http/route.ts'
import { flag } from '../../../http/schema.ts'
import { modeRequest } from '../bodies.ts'
import type { RegistryRoute } from '../registry-route.ts'

const PATHS = ['/mode', '/mode/{subject}'] as const

/** The mode, which controls writes globally, per context or per subject. */
export const modeRoutes: readonly RegistryRoute[] = PATHS.flatMap((path) => [
  route({
    method: 'GET',
    path,
    query: { defaultToGlobal: flag() },
    handle: async ({ context: { registry }, params, query }) => ({
      mode: await registry.mode(params.subject, query),
    }),
  }),
  route({
    method: 'PUT',
    path,
    query: { force: flag() },
    body: modeRequest,
    handle: async ({ context: { registry }, params, query, body }) => ({
      mode: await registry.setMode(params.subject, body.mode ?? '', query),
    }),
  }),
  route({
    method: 'DELETE',
    path,
    query: { recursive: flag() },
    handle: async ({ context: { registry }, params, query }) => ({
      mode: await registry.deleteMode(params.subject, query),
    }),
  }),
])
