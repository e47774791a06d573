import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { until } from '../../support/until.ts'

const TIMEOUT_MS = 120_000
/** Turns off the background network services. Marionette disables updates and Safe Browsing itself. */
const PREFERENCES = {
  'marionette.port': 0,
  'network.dns.disabled': true,
  'network.trr.mode': 5,
  'network.proxy.type': 0,
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
  'services.settings.server': 'data:,#remote-settings-dummy/v1',
  'app.normandy.enabled': false,
  'browser.newtabpage.enabled': false,
  'browser.region.network.url': '',
  'browser.topsites.contile.enabled': false,
  'datareporting.healthreport.uploadEnabled': false,
  'datareporting.policy.dataSubmissionEnabled': false,
  'datareporting.usage.uploadEnabled': false,
  'dom.push.connection.enabled': false,
  'extensions.systemAddon.update.enabled': false,
  'media.gmp-manager.updateEnabled': false,
}

/**
 * Opens a page in headless Firefox, and returns the text of an element once it appears. Playwright drives only its
 * own build, so this uses Firefox's Marionette protocol: JSON messages, each after its length and a colon.
 *
 * @param clicks the XPaths of the elements to click first
 */
export async function textInFirefox(
  profile: string,
  url: string,
  xpath: string,
  clicks: readonly string[] = [],
): Promise<string> {
  const lines = Object.entries(PREFERENCES).map(
    ([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});\n`,
  )
  writeFileSync(join(profile, 'user.js'), lines.join(''))
  const hasEsr = spawnSync('sh', ['-c', 'command -v firefox-esr']).status === 0
  const firefox = spawn(
    hasEsr ? 'firefox-esr' : 'firefox',
    ['--headless', '--marionette', '--no-remote', '--profile', profile],
    {
      env: {
        ...process.env,
        HOME: profile,
        MOZ_DISABLE_NONLOCAL_CONNECTIONS: '1',
        MOZ_CRASHREPORTER_DISABLE: '1',
      },
      stdio: 'ignore',
      detached: true,
    },
  )
  const exited = once(firefox, 'exit')
  try {
    const file = join(profile, 'MarionetteActivePort')
    const port = () => (existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0)
    await until(() => port() > 0, 'Firefox to listen', TIMEOUT_MS)
    const send = await marionette(port())
    await send('NewSession', { timeouts: { implicit: TIMEOUT_MS } })
    await send('Navigate', { url })
    const find = async (value: string) => ({
      id: Object.values(await send<object>('FindElement', { using: 'xpath', value }))[0],
    })
    for (const each of clicks) await send('ElementClick', await find(each))
    return await send<string>('GetElementText', await find(xpath))
  } finally {
    process.kill(-firefox.pid!, 'SIGKILL')
    await exited
  }
}

async function marionette(port: number) {
  const socket = connect(port, '127.0.0.1').setEncoding('latin1')
  const chunks = socket[Symbol.asyncIterator]()
  const receive = async () => {
    let text = ''
    const body = () => text.slice(text.indexOf(':') + 1)
    while (!text.includes(':') || body().length < Number.parseInt(text, 10)) {
      const { value, done } = await chunks.next()
      if (done) throw new Error('Firefox closed the connection')
      text += value
    }
    return JSON.parse(body())
  }
  await receive()
  return async <T>(command: string, parameters: object): Promise<T> => {
    const json = JSON.stringify([0, 1, `WebDriver:${command}`, parameters])
    socket.write(`${Buffer.byteLength(json)}:${json}`)
    const [, , error, result] = await receive()
    if (error !== null) throw new Error(`${command} failed: ${error.message}`)
    return result.value
  }
}
