import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, logLevel, type SASLOptions } from 'kafkajs'
import { freePort } from '../../support/ports.ts'
import { createKeyStores, PASSWORD, tlsOf } from './stores.ts'

/** A client's connection settings and credentials. */
export interface Login {
  /** The listener's port in the properties file. */
  readonly port: number
  readonly username?: string
  readonly password?: string
  /** Whether to use TLS, or the name of the client certificate. */
  readonly tls: boolean | string
}

/** A `server.properties` file and its users. */
export interface Installation {
  readonly file: string
  /** A super user. */
  readonly admin: Login
  /** Other users by ACL principal. */
  readonly users: Readonly<Record<string, Login>>
}

const orders = { username: 'orders', password: 'orders=secret;1' }

export const installations: readonly Installation[] = [
  {
    file: 'scram-everywhere',
    admin: { port: 9092, username: 'admin', password: 'admin-secret', tls: true },
    users: { 'User:orders': { port: 9092, ...orders, tls: true } },
  },
  {
    file: 'mutual-tls',
    admin: { port: 9092, tls: 'ada' },
    users: { 'User:orders.app': { port: 9092, tls: 'orders' } },
  },
  {
    file: 'inside-and-outside',
    admin: { port: 9092, username: 'admin', password: 'admin-secret', tls: false },
    users: {
      'User:orders': { port: 9094, ...orders, tls: true },
      'User:partner-orders.app': { port: 9095, tls: 'orders' },
    },
  },
]

const PORTS = [9092, 9093, 9094, 9095]

/** A copy of an installation in which only ports and paths are changed. */
export class Installed {
  readonly propertiesFile: string
  private readonly directory: string
  private readonly ports: ReadonlyMap<number, number>

  private constructor(directory: string, text: string, ports: ReadonlyMap<number, number>) {
    this.directory = directory
    this.ports = ports
    this.propertiesFile = join(directory, 'server.properties')
    writeFileSync(this.propertiesFile, text)
  }

  static async in(directory: string, file: string): Promise<Installed> {
    await createKeyStores(directory)
    const ports = new Map<number, number>()
    for (const port of PORTS) ports.set(port, await freePort())
    const text = readFileSync(`test/e2e/real-input/installations/${file}.properties`, 'utf8')
      .replaceAll('/etc/kafka/secrets', directory)
      .replaceAll('/var/lib/kafka', directory)
      .replace(/(?<=localhost:)\d+/g, (port) => `${ports.get(Number(port))}`)
    return new Installed(directory, text, ports)
  }

  bootstrap({ port }: Login): string {
    return `localhost:${this.ports.get(port)}`
  }

  client(login: Login): Kafka {
    const { username, password, tls } = login
    const sasl: SASLOptions | undefined =
      username === undefined ? undefined : { mechanism: 'plain', username, password: password! }
    return new Kafka({
      brokers: [this.bootstrap(login)],
      logLevel: logLevel.NOTHING,
      ...(tls !== false && {
        ssl: tlsOf(this.directory, typeof tls === 'string' ? tls : undefined),
      }),
      ...(sasl && { sasl }),
    })
  }

  /** Writes a `client.properties` for Java. @returns its path */
  clientProperties({ username, password, tls }: Login): string {
    const file = join(this.directory, 'client.properties')
    const protocol = `${username === undefined ? '' : 'SASL_'}${tls === false ? 'PLAINTEXT' : 'SSL'}`
    const store = (kind: string, name: string) => [
      `ssl.${kind}.location=${join(this.directory, name)}`,
      `ssl.${kind}.password=${PASSWORD}`,
    ]
    const lines = [
      `security.protocol=${protocol}`,
      ...store('truststore', 'kafka.server.truststore.jks'),
      ...(typeof tls === 'string' ? store('keystore', `${tls}.p12`) : []),
      ...(username === undefined
        ? []
        : [
            'sasl.mechanism=PLAIN',
            'sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \\',
            `  username="${username}" password="${password}";`,
          ]),
    ]
    writeFileSync(file, `${lines.join('\n')}\n`)
    return file
  }
}
