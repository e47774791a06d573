// Properties files in common forms, with the addresses and secrets of local brokers. A provider's name marks a form from its documentation.

import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { type RunningBroker, startBroker } from '../../../../../src/index.ts'
import { Authority } from '../../../../../src/security/authority/authority.ts'
import { readStore } from '../../../../../src/security/tls/configured-stores.ts'
import { truststore } from '../../../../../src/security/tls/stores/truststore.ts'
import { commandLine } from '../../../../support/command-line.ts'
import { fileWriter } from '../../../../support/schema-registry/schema-commands.ts'

const STORES = 'test/golden/key-stores'
const SECURITY = 'org.apache.kafka.common.security'
const SECRET =
  'Endpoint=sb://shop.servicebus.windows.net/;SharedAccessKeyName=a;SharedAccessKey=b+c/='

const write = fileWriter(t)
const file = (name: string, content: string | Buffer): string =>
  write(name, content).replaceAll('\\', '/')
const [usersCa] = readStore(readFileSync(join(STORES, 'trust.jks')), 'store-secret').trusted

const sasl = await startBroker({ tls: true, users: { app: SECRET, $ConnectionString: SECRET } })
const own = Authority.create()
const server = own.forServer(['127.0.0.1', 'localhost'])
const mutualBroker = await startBroker({
  tls: { clientCertificates: 'required' },
  config: {
    'ssl.keystore.key': server.key,
    'ssl.keystore.certificate.chain': server.certificate,
    'ssl.truststore.certificates': `${own.certificate}${new X509Certificate(usersCa!.certificate)}`,
  },
})
const mutual = { bootstrapServers: mutualBroker.bootstrapServers, authority: own.certificate }
t.teardown(() => Promise.all([sasl.close(), mutualBroker.close()]))

type Target = Pick<RunningBroker, 'authority' | 'bootstrapServers'>

const pemOf = ({ authority, bootstrapServers }: Target): string =>
  file(`${bootstrapServers.split(':').at(-1)}.pem`, authority!)
const storeOf = ({ authority, bootstrapServers }: Target): string =>
  file(`${bootstrapServers.split(':').at(-1)}.p12`, truststore(authority!, 'changeit'))
const oneLine = (pem: string, lineBreak: string): string => pem.trim().replaceAll('\n', lineBreak)
const identity = readFileSync(join(STORES, 'sec1.pem'), 'utf8')

const FILES: Readonly<Record<string, string>> = {
  'Confluent Cloud, Java': `
    bootstrap.servers=${sasl.bootstrapServers}
    security.protocol=SASL_SSL
    sasl.jaas.config=${SECURITY}.plain.PlainLoginModule required username='app' password='${SECRET}';
    sasl.mechanism=PLAIN
    client.dns.lookup=use_all_dns_ips
    session.timeout.ms=45000
    acks=all
    ssl.truststore.type=PEM
    ssl.truststore.location=${pemOf(sasl)}`,
  'PLAIN, librdkafka': `
    bootstrap.servers=${sasl.bootstrapServers}
    security.protocol=SASL_SSL
    sasl.mechanisms=PLAIN
    sasl.username=app
    sasl.password=${SECRET}
    ssl.ca.pem=${oneLine(sasl.authority!, ' ')}`,
  'Aiven, Java': `
    bootstrap.servers=${mutual.bootstrapServers}
    security.protocol=SSL
    ssl.keystore.type=PKCS12
    ssl.keystore.location=${STORES}/openssl3.p12
    ssl.keystore.password=store-secret
    ssl.key.password=store-secret
    ssl.truststore.type=JKS
    ssl.truststore.location=${storeOf(mutual)}
    ssl.truststore.password=changeit`,
  'Aiven, kcat': `
    bootstrap.servers=${mutual.bootstrapServers}
    security.protocol=ssl
    ssl.key.location=${STORES}/plain.pem
    ssl.certificate.location=${STORES}/plain.pem
    ssl.ca.location=${pemOf(mutual)}`,
  'mutual TLS without store types, Java': `
    bootstrap.servers=${mutual.bootstrapServers}
    security.protocol=SSL
    ssl.truststore.location=${storeOf(mutual)}
    ssl.keystore.location=${STORES}/java17.p12
    ssl.keystore.password=store-secret`,
  'SCRAM, librdkafka': `
    metadata.broker.list=${sasl.bootstrapServers}
    security.protocol=sasl_ssl
    sasl.mechanism=SCRAM-SHA-256
    sasl.username=app
    sasl.password=${SECRET}
    ssl.ca.location=${pemOf(sasl)}`,
  'Event Hubs, Java': `
    bootstrap.servers=${sasl.bootstrapServers}
    security.protocol=SASL_SSL
    sasl.mechanism=PLAIN
    sasl.jaas.config=${SECURITY}.plain.PlainLoginModule required username="$ConnectionString" password="${SECRET}";
    ssl.truststore.location=${storeOf(sasl)}`,
  'SCRAM with an inline CA, Java': `
    bootstrap.servers=${sasl.bootstrapServers}
    security.protocol=SASL_SSL
    sasl.mechanism=SCRAM-SHA-512
    sasl.jaas.config=${SECURITY}.scram.ScramLoginModule required \\
      username="app" \\
      password="${SECRET}";
    ssl.truststore.type=PEM
    ssl.truststore.certificates=${oneLine(sasl.authority!, ' \\\n')}`,
  'no host name check, Java': `
    bootstrap.servers=${mutual.bootstrapServers}
    security.protocol=SSL
    ssl.endpoint.identification.algorithm=
    ssl.truststore.type=PKCS12
    ssl.truststore.location=${storeOf(mutual)}
    ssl.truststore.password=changeit
    ssl.keystore.type=JKS
    ssl.keystore.location=${STORES}/java8.jks
    ssl.keystore.password=store-secret
    ssl.key.password=key-secret`,
  'inline PEM, librdkafka': `
    bootstrap.servers=${mutual.bootstrapServers}
    security.protocol=ssl
    ssl.endpoint.identification.algorithm=none
    ssl.ca.pem=${oneLine(mutual.authority, ' ')}
    ssl.certificate.pem=${oneLine(identity, ' ')}
    ssl.key.pem=${oneLine(identity, ' ')}`,
}

const topics = (t: Test, text: string) =>
  commandLine(t).run(['topics', '--command-config', file('client.properties', text)])

t.test("a provider's file connects", async (t) => {
  for (const [name, text] of Object.entries(FILES)) await t.resolves(topics(t, text), name)
})
