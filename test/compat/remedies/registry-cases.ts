import type { Cases, Stage } from './stage.ts'

/** Starts a registry, and returns a function that sends it a request, with a schema of this type if given. */
async function startRegistry(stage: Stage, users?: Record<string, string>) {
  const { schemaRegistry } = await stage.start({ schemaRegistry: true, ...(users && { users }) })
  return async (
    path: string,
    type?: string,
    headers: Record<string, string> = {},
  ): Promise<void> => {
    const post = type && { method: 'POST', body: JSON.stringify({ schema: `"${type}"` }) }
    const init = { headers: { 'content-type': 'application/json', ...headers }, ...post }
    await (await fetch(`${schemaRegistry!.url}${path}`, init)).text()
  }
}

export const REGISTRY_CASES: Cases = {
  'missing-schema': async (stage) => {
    const send = await startRegistry(stage)
    await send('/subjects/users/versions/latest')
    return () => send('/subjects/users/versions', 'int')
  },
  'rejected-schema': async (stage) => {
    const send = await startRegistry(stage)
    await send('/subjects/users/versions', 'int')
    await send('/subjects/users/versions', 'string')
    return () => send('/subjects/users/versions', 'long')
  },
  'failed-registry-request': async (stage) => {
    const send = await startRegistry(stage, { alice: 'secret' })
    await send('/subjects')
    return () => send('/subjects', undefined, { authorization: `Basic ${btoa('alice:secret')}` })
  },
}
