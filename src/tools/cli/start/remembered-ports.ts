// Keeps the addresses of a data directory the same across its starts.

import { basename, dirname, join } from 'node:path'
import { DiskError } from '../../../env/disk/disk.ts'
import { namedPathType, realPath } from '../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import type { Logger } from '../../../env/logger.ts'
import { MAX_PORT, parseAddress } from '../../../env/net/address-text.ts'
import { NetworkError } from '../../../env/net/network.ts'
import { systemNetwork } from '../../../env/net/node-network.ts'
import { PORTS_FILE } from '../../../storage/file-names.ts'
import { DEFAULT_PORT } from '../discovery/default-address.ts'
import type { StartResult } from '../discovery/started.ts'
import type { Environment } from '../parsing/environment.ts'
import type { StartArguments } from './options/arguments.ts'
import { dataDirectoryOf, usesDataDirectory } from './project-data.ts'

/** Holds the new path of the data that `samsa up --fresh` has set aside, whose ports the start takes over. */
export const OLD_DATA_VARIABLE = 'SAMSA_OLD_DATA'

/** Ports by listener: `Kafka`, `broker 1` and so on, `Docker`, `schema registry` or `console`. */
type Ports = ReadonlyMap<string, number>

interface PortsFile {
  /** The path of the data directory. A copy must not take the ports of its original. */
  readonly directory: string
  readonly ports: Readonly<Record<string, number>>
}

/** The ports of one start that the options leave open. */
export class RememberedPorts {
  /** The arguments with the remembered ports that are free. */
  readonly startArguments: StartArguments
  private readonly args: StartArguments
  private readonly stored: Ports
  /** The directory whose ports a copied or moved directory had. */
  #formerDirectory: string | undefined

  private constructor(args: StartArguments, stored: Ports, available: Ports) {
    this.args = args
    this.stored = stored
    this.startArguments = available.size === 0 ? args : withPorts(args, available)
  }

  static async select(args: StartArguments, environment: Environment): Promise<RememberedPorts> {
    if (!remembersPorts(args)) return new RememberedPorts(args, new Map(), new Map())
    const data = dataDirectoryOf(args)
    const file = readPortsFile(environment[OLD_DATA_VARIABLE] || data)
    const isOwn = file !== undefined && file.directory === locationOf(data)
    const stored = isOwn ? portsIn(file) : new Map<string, number>()
    const requested = requestedPorts(args)
    const reserved = new Set([...requested.values(), args.controllerPort, args.consolePort])
    const available = new Map<string, number>()
    for (const [name, port] of stored) {
      if (requested.get(name) !== 0 || reserved.has(port)) continue
      reserved.add(port)
      if (await canListen(port, args.host)) available.set(name, port)
    }
    const ports = new RememberedPorts(args, stored, available)
    if (!isOwn) ports.#formerDirectory = file?.directory
    return ports
  }

  /** Stores the selected ports, and reports those that have changed. Fixed ports are not stored. */
  save(started: StartResult, logger: Logger): void {
    const { args, stored } = this
    if (!remembersPorts(args)) return
    const requested = requestedPorts(args)
    const selected = [...actualPorts(started)].filter(([name]) => requested.get(name) === 0)
    if (this.#formerDirectory !== undefined && requested.get('Kafka') === 0) {
      logger.warn(
        { startup: true },
        `The data was copied or moved from ${this.#formerDirectory}, so it has new ports. To update your applications, run: samsa env`,
      )
    }
    for (const [name, port] of selected) {
      const earlier = stored.get(name) ?? port
      if (earlier === port) continue
      const advice = name === 'console' ? '' : '. To update your applications, run: samsa env'
      logger.warn(
        { startup: true },
        `The ${name} port is now ${port}, because its earlier port ${earlier} is in use${advice}`,
      )
    }
    try {
      writePorts(dataDirectoryOf(args), new Map([...stored, ...selected]))
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      logger.warn({ err: error }, 'Failed to record the ports in the data directory')
    }
  }
}

/** A test must not take the address at which a developer's applications connect. */
const remembersPorts = (args: StartArguments): boolean =>
  usesDataDirectory(args) && !args.isForTests

const brokerName = (index: number): string => (index === 0 ? 'Kafka' : `broker ${index}`)

/** Returns the port of each enabled listener, which is 0 if the options leave it open. */
function requestedPorts(args: StartArguments): Ports {
  const { controlPort, consolePort, dockerPort, schemaRegistryPort } = args
  const hasListeners =
    args.config?.listeners !== undefined || new Map(args.settings).has('listeners')
  const ports = new Map<string, number>()
  if (args.brokers !== undefined || !hasListeners)
    for (const [index, port] of brokerPortsOf(args).entries()) ports.set(brokerName(index), port)
  if (dockerPort !== undefined) ports.set('Docker', dockerPort)
  if (schemaRegistryPort !== undefined) ports.set('schema registry', schemaRegistryPort)
  if (controlPort !== undefined || consolePort !== false)
    ports.set('console', controlPort || consolePort || 0)
  return ports
}

function brokerPortsOf({ port = DEFAULT_PORT, brokers = 1, brokerPorts }: StartArguments) {
  return brokerPorts ?? Array.from({ length: brokers }, (_, index) => port && port + index)
}

function withPorts(args: StartArguments, ports: Ports): StartArguments {
  const brokerPorts = brokerPortsOf(args).map((port, index) => ports.get(brokerName(index)) ?? port)
  const httpOption = args.controlPort === undefined ? 'consolePort' : 'controlPort'
  return {
    ...args,
    ...(args.brokers === undefined ? { port: ports.get('Kafka') ?? args.port } : { brokerPorts }),
    dockerPort: ports.get('Docker') ?? args.dockerPort,
    schemaRegistryPort: ports.get('schema registry') ?? args.schemaRegistryPort,
    [httpOption]: ports.get('console') ?? args[httpOption],
  }
}

function actualPorts({ addresses, dockerPort, schemaRegistryUrl, controlUrl }: StartResult): Ports {
  const ports = new Map(
    addresses.split(',').map((text, index) => [brokerName(index), parseAddress(text).port]),
  )
  if (dockerPort !== undefined) ports.set('Docker', dockerPort)
  if (schemaRegistryUrl) ports.set('schema registry', Number(new URL(schemaRegistryUrl).port))
  if (controlUrl) ports.set('console', Number(new URL(controlUrl).port))
  return ports
}

/** Returns a path without symbolic links in its parents. `samsa up --fresh` has removed the directory itself. */
const locationOf = (data: string): string => join(realPath(dirname(data)), basename(data))

/** Returns undefined if the file is missing or damaged. */
function readPortsFile(data: string): PortsFile | undefined {
  try {
    const content = new NodeDisk().readFile(join(data, PORTS_FILE))
    const file: PortsFile | null = JSON.parse(content?.toString('utf8') ?? 'null')
    return typeof file?.directory === 'string' ? file : undefined
  } catch (error) {
    if (error instanceof DiskError || error instanceof SyntaxError) return undefined
    throw error
  }
}

function portsIn({ ports }: PortsFile): Ports {
  const isPort = (port: number): boolean => Number.isInteger(port) && port > 0 && port <= MAX_PORT
  return new Map(Object.entries(ports ?? {}).filter(([, port]) => isPort(port)))
}

/** @throws DiskError */
function writePorts(data: string, ports: Ports): void {
  // The key `config` can put the logs elsewhere.
  if (ports.size === 0 || namedPathType(data) === undefined) return
  const disk = new NodeDisk()
  const path = join(data, PORTS_FILE)
  const file: PortsFile = { directory: locationOf(data), ports: Object.fromEntries(ports) }
  const content = Buffer.from(`${JSON.stringify(file)}\n`)
  // A damaged file costs only the addresses, so the start does not wait for a sync.
  if (!disk.readFile(path)?.equals(content)) disk.writeFile(path, content)
}

async function canListen(port: number, host: string | undefined): Promise<boolean> {
  for (const each of ['127.0.0.1', '::1', ...(host === undefined ? [] : [host])]) {
    if (await isInUse(port, each)) return false
  }
  return true
}

/** Tests whether another program listens on a port. The start reports any other reason why it cannot be opened. */
export async function isInUse(port: number, host = '127.0.0.1'): Promise<boolean> {
  try {
    const listener = await systemNetwork.listen(host, port, (socket) => socket.destroy())
    await listener.close()
    return false
  } catch (error) {
    if (error instanceof NetworkError) return error.code === 'EADDRINUSE'
    throw error
  }
}
