import { type Call, route } from '../../../http/route.ts'
import { flag } from '../../../http/schema.ts'
import type { ConfigUpdate } from '../../model.ts'
import { type ConfigRequest, configRequest } from '../bodies.ts'
import type { RegistryContext, RegistryRoute } from '../registry-route.ts'

const PATHS = ['/config', '/config/{subject}'] as const

/** The compatibility level and other settings, globally, per context or per subject. */
export const configRoutes: readonly RegistryRoute[] = PATHS.flatMap((path) => [
  route({
    method: 'GET',
    path,
    query: { defaultToGlobal: flag() },
    handle: ({ context: { registry }, params, query }) => registry.config(params.subject, query),
  }),
  route({ method: 'PUT', path, body: configRequest, handle: update }),
  route({
    method: 'DELETE',
    path,
    handle: ({ context: { registry }, params }) => registry.deleteConfig(params.subject),
  }),
])

async function update({
  context: { registry },
  params,
  body,
}: Call<RegistryContext, unknown, ConfigRequest>): Promise<ConfigRequest> {
  const { compatibility, ...others } = body
  const level = compatibility === undefined ? {} : { compatibilityLevel: compatibility }
  // The registry validates the compatibility level.
  const sent = { ...others, ...level } as ConfigUpdate
  const { compatibilityLevel, ...set } = await registry.updateConfig(params.subject, sent)
  return compatibilityLevel === undefined ? set : { ...set, compatibility: compatibilityLevel }
}
