import { route } from '../../../http/route.js'
import type { RegistryRoute } from '../registry-route.js'
import { compatibilityRoutes } from './compatibility.js'
import { configRoutes } from './config.js'
import { modeRoutes } from './mode.js'
import { guidRoutes, idRoutes, schemaRoutes } from './schemas.js'
import { contextRoutes, subjectRoutes } from './subjects.js'
import { versionRoutes } from './versions.js'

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
