import { rmSync, writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { directoryWith } from '../../support/files.ts'
import { freePorts } from '../../support/ports.ts'
import { request, Samsa } from '../../support/samsa-command.ts'

/** While the file `remote` exists, the machine has no interfaces, so that every peer seems to be another machine. */
const PRELOAD = `
const os = require('node:os')
const { networkInterfaces } = os
os.networkInterfaces = () => (require('node:fs').existsSync('remote') ? {} : networkInterfaces())`
const REFUSAL = /Refused a connection from \S*127\.0\.0\.1, .* start with --host 0\.0\.0\.0/g

async function start(t: Test, flags: readonly string[]) {
  const directory = directoryWith(t, { 'preload.cjs': PRELOAD })
  const [docker, registry] = (await freePorts(2)) as [number, number]
  const args = `--memory --port 0 --docker-port ${docker} --schema-registry=${registry}`.split(' ')
  const node = [process.execPath, '--require', './preload.cjs']
  const broker = new Samsa(t, directory, [...args, ...flags], {}, node)
  const { port } = await broker.ready()
  /** Returns whether the local port, the Docker port and the registry respond. */
  const probe = async (peer: 'local' | 'remote'): Promise<boolean[]> => {
    if (peer === 'remote') writeFileSync(join(directory, 'remote'), '')
    else rmSync(join(directory, 'remote'), { force: true })
    const results = await Promise.allSettled([
      request(port, ApiKey.ApiVersions, 0, {}),
      request(docker, ApiKey.ApiVersions, 0, {}),
      new Promise((resolve, reject) => {
        const options = { host: '127.0.0.1', port: registry, path: '/subjects', agent: false }
        get(options, (response) => resolve(response.resume())).on('error', reject)
      }),
    ])
    return results.map(({ status }) => status === 'fulfilled')
  }
  return { broker, probe }
}

for (const flags of [[], ['--control-port', '0']]) {
  t.test(`the Docker port and the registry refuse other machines ${flags}`, async (t) => {
    const { broker, probe } = await start(t, flags)
    t.notMatch(broker.stderr, /WARN|"level":40/)
    t.strictSame(await probe('remote'), [true, false, false])
    t.strictSame(await probe('local'), [true, true, true])
    t.strictSame(await probe('remote'), [true, false, false])
    await broker.kill('SIGTERM')
    t.equal(broker.stderr.match(REFUSAL)?.length, 1)
  })
}

t.test('--host admits other machines, with a warning', async (t) => {
  const { broker, probe } = await start(t, ['--host', '0.0.0.0'])
  t.strictSame(await probe('remote'), [true, true, true])
  await broker.kill('SIGTERM')
  t.match(broker.stderr, /--host 0.0.0.0: authentication is disabled/)
  t.equal(broker.stderr.match(REFUSAL), null)
})
