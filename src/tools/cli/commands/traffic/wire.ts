import { addressText, parseAddress } from '../../../../env/net/address-text.ts'
import type { NetworkAddress } from '../../../../env/net/network.ts'
import { ServerSignals } from '../../../../env/process/signals.ts'
import { type CommandForm, withOptions } from '../../context/command.ts'
import { type ClientProperties, readClientConfig } from '../../context/command-config.ts'
import { bootstrapAddresses } from '../../discovery/bootstrap.ts'
import { chooseTarget } from '../../discovery/target.ts'
import { UsageError } from '../../parsing/usage.ts'
import { isStdoutTerminal } from '../../terminal/terminal.ts'
import { decodeOptions } from './decode/options.ts'

const LOOPBACK = '127.0.0.1'
const LAST_PORT = 0xffff
const PROTOCOL = 'security.protocol'

export const tapCommands: readonly CommandForm[] = [
  withOptions({
    words: 'tap',
    help: 'Proxy another Kafka cluster and show its traffic in the web console',
    options: {
      upstream: {
        value: 'HOST:PORT',
        help: 'Bootstrap servers of the cluster, comma-separated',
      },
      listen: {
        value: '[HOST:]PORT',
        help: 'Listen for clients here; each broker gets one of the following ports (default: a free port on localhost)',
      },
      'advertised-host': {
        value: 'NAME',
        help: 'Advertise this host, such as host.docker.internal (default: the address that the client connected to)',
      },
      'upstream-tls': { help: 'Connect to the brokers over TLS; clients use plaintext' },
      'command-config': {
        value: 'FILE',
        help: "Client properties file with TLS settings and the console's own SASL credentials; clients authenticate themselves",
      },
      'console-port': {
        value: 'PORT',
        help: 'Serve the web console on this port (default: a free port)',
      },
    },
    run: async ({ has, value, integer, print, environment }) => {
      const upstreamOption = value('upstream')
      const config = value('command-config')
      const properties = config === undefined ? new Map<string, string>() : readClientConfig(config)
      const text = upstreamOption ?? properties.get('bootstrap.servers')
      if (text === undefined) throw new UsageError('--upstream HOST:PORT is required')
      // Loaded on demand, because other commands do not need them.
      const { createLogger } = await import('../../terminal/log.ts')
      const { openTap } = await import('./open-tap.ts')
      const logger = createLogger('info', isStdoutTerminal() ? 'coloured' : 'json')
      const signals = new ServerSignals(logger)
      const { bootstrap: upstream } = await chooseTarget(text, environment)
      const tap = await openTap({
        upstream: bootstrapAddresses(upstream),
        properties: has('upstream-tls') ? withTls(properties) : properties,
        listen: parseListenAddress(value('listen') ?? '0'),
        advertisedHost: value('advertised-host'),
        consolePort: integer('console-port', LAST_PORT) ?? 0,
        logger,
      })
      signals.isReady = true
      const { address, consoleUrl } = tap
      const bootstrap = addressText({ ...address, host: value('advertised-host') ?? address.host })
      if (has('json')) print(JSON.stringify({ bootstrap, consoleUrl }))
      else {
        print(`proxying ${upstream} at ${bootstrap}`)
        print(`its console is at ${consoleUrl}`)
      }
      await signals.stopped
      await tap.close()
      return { json: undefined, lines: [] }
    },
  }),
]

/** @throws UsageError */
function parseListenAddress(text: string): NetworkAddress {
  if (/^\d+$/.test(text) && Number(text) <= LAST_PORT) return { host: LOOPBACK, port: Number(text) }
  try {
    return parseAddress(text)
  } catch {
    throw new UsageError(`--listen ${text}: expected PORT or HOST:PORT`)
  }
}

function withTls(properties: ClientProperties): ClientProperties {
  const protocol = properties.get(PROTOCOL)?.trim().toUpperCase() ?? ''
  return new Map([...properties, [PROTOCOL, protocol.startsWith('SASL') ? 'SASL_SSL' : 'SSL']])
}

export const decodeCommands: readonly CommandForm[] = [
  withOptions({
    words: 'decode',
    args: ['[FILE|BYTES...]'],
    help: "Decode Kafka data field by field: frames in hex or base64, packet captures, or a broker's files and directories. Reads stdin without arguments.",
    options: decodeOptions,
    run: async (call) => {
      // Loaded on demand, because other commands do not need it.
      const { decode } = await import('./decode/decode.ts')
      await decode(call)
      return { json: undefined, lines: [] }
    },
  }),
]
