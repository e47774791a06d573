import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { run } from '../../support/run.ts'

export const PASSWORD = 'changeit'

async function openssl(directory: string, ...args: readonly string[]): Promise<void> {
  const { code, stderr } = await run('openssl', args, { cwd: directory })
  if (code !== 0) throw new Error(`openssl ${args[0]} exited with ${code}: ${stderr}`)
}

async function keytool(directory: string, ...args: readonly string[]): Promise<void> {
  const quick = ['-J-XX:TieredStopAtLevel=1', '-J-Xshare:auto', '-noprompt']
  const { code, stdout } = await run('keytool', [...args, ...quick], { cwd: directory })
  if (code !== 0) throw new Error(`keytool ${args[0]} exited with ${code}: ${stdout}`)
}

const REQUEST = ['req', '-utf8', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '2']

/** A key and its certificate in PKCS #12. @param subject as openssl writes it */
async function identity(
  directory: string,
  name: string,
  subject: string,
  ...extensions: readonly string[]
): Promise<void> {
  await openssl(
    directory,
    ...[...REQUEST, '-keyout', `${name}.key`, '-out', `${name}.pem`, '-subj', subject],
    ...['-CA', 'ca.pem', '-CAkey', 'ca.key', '-addext', 'basicConstraints=CA:FALSE'],
    ...extensions.flatMap((extension) => ['-addext', extension]),
  )
  await openssl(
    directory,
    ...['pkcs12', '-export', '-name', name, '-in', `${name}.pem`, '-inkey', `${name}.key`],
    ...['-certfile', 'ca.pem', '-out', `${name}.p12`, '-passout', `pass:${PASSWORD}`],
  )
}

/** Creates the broker and client key stores with openssl and keytool. */
export async function createKeyStores(directory: string): Promise<void> {
  const authority = ['-keyout', 'ca.key', '-out', 'ca.pem', '-subj', '/O=Shop/CN=Shop Root CA']
  await openssl(directory, ...REQUEST, ...authority)
  const server = 'kafka.server.keystore'
  await Promise.all([
    identity(
      directory,
      server,
      '/C=DE/O=Shop/OU=Services/CN=Broker',
      'subjectAltName=DNS:localhost',
    ),
    identity(directory, 'orders', '/C=DE/O=Shop/OU=Services/CN=Orders.App'),
    identity(directory, 'ada', '/C=DE/L=Köln/O=Shop/OU=Operations/CN=Ada Admin'),
  ])
  const trusted = ['-importcert', '-alias', 'root', '-file', 'ca.pem', '-storepass', PASSWORD]
  const passwords = ['-srcstorepass', PASSWORD, '-deststorepass', PASSWORD]
  const stores = ['-srckeystore', `${server}.p12`, '-destkeystore', `${server}.jks`]
  await Promise.all([
    keytool(directory, ...trusted, '-storetype', 'JKS', '-keystore', 'kafka.server.truststore.jks'),
    keytool(
      directory,
      ...[...trusted, '-storetype', 'PKCS12', '-keystore', 'kafka.server.truststore.p12'],
    ),
    keytool(directory, '-importkeystore', ...passwords, ...stores, '-deststoretype', 'JKS'),
  ])
}

/** Returns kafkajs TLS options, with an optional client certificate. */
export const tlsOf = (directory: string, certificate?: string) => ({
  ca: readFileSync(join(directory, 'ca.pem')),
  ...(certificate !== undefined && {
    pfx: readFileSync(join(directory, `${certificate}.p12`)),
    passphrase: PASSWORD,
  }),
})
