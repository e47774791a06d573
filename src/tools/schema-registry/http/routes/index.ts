import { route } from '../../../http/route.ts'
import type { RegistryRoute } from '../registry-route.ts'
import { compatibilityRoutes } from './compatibility.ts'
import { configRoutes } from './config.ts'
import { modeRoutes } from './mode.ts'
import { guidRoutes, idRoutes, schemaRoutes } from './schemas.ts'
import { contextRoutes, subjectRoutes } from './subjects.ts'
import { versionRoutes } from './versions.ts'

/** The Confluent Platform version whose API is implemented. */
const VERSION = '8.0.0'
/** The default cluster name of Confluent Schema Registry. */
const GROUP = 'schema-registry'

/** Server metadata. */
const serverRoutes: readonly RegistryRoute[] = [
  // Used by health checks.
  route({ method: 'GET', path: '/', handle: () => ({}) }),
  route({
    method: 'GET',
    path: '/v1/metadata/id',
    handle: ({ context }) => ({
      scope: {
        path: [],
        clusters: { 'kafka-cluster': context.clusterId(), 'schema-registry-cluster': GROUP },
      },
    }),
  }),
  route({
    method: 'GET',
    path: '/v1/metadata/version',
    handle: () => ({ version: VERSION }),
  }),
]

export const registryRoutes = [
  ...serverRoutes,
  ...schemaRoutes,
  ...idRoutes,
  ...guidRoutes,
  ...subjectRoutes,
  ...versionRoutes,
  ...compatibilityRoutes,
  ...configRoutes,
  ...modeRoutes,
  ...contextRoutes,
]
