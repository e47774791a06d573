import { NodeDisk } from '../../../env/disk/node-disk.js'
import type { Logger } from '../../../env/logger.js'
import { parseAddress } from '../../../env/net/address-text.js'
import { systemClock } from '../../../env/time/clock.js'
import type { BrokerSecurity } from '../../../harness/nodes/security/broker-security.js'
import { META_PROPERTIES_FILE } from '../../../storage/file-names.js'
import { openLoginRecord, type PublishedLogin } from '../../discovery/login-discovery.js'
import type { StartResult } from '../../discovery/started.js'
import type { StartArguments } from '../options/arguments.js'
import { type CredentialOptions, prepareCredentials } from './credentials.js'
import { writeCredentials, writeLoginFiles } from './login-files.js'
import { checkControllerListeners } from './node-settings.js'

export interface SecuredStartOptions extends Omit<CredentialOptions, 'files'> {
  readonly logger: Logger
}

/**
 * Starts brokers that require TLS or authentication, writes the client configuration files, and publishes
 * them for samsa commands.
 *
 * @throws Error with a user-facing message
 */
export async function startSecured(
  args: StartArguments,
  { directory, configuration, logger }: SecuredStartOptions,
  run: (security: BrokerSecurity, properties: ReadonlyMap<string, string>) => Promise<StartResult>,
): Promise<StartResult> {
  const files = new NodeDisk()
  const credentials = await prepareCredentials(
    args,
    { files, directory, configuration },
    systemClock.now(),
  )
  const properties = new Map([
    ...(credentials.node?.own ?? []),
    ...(configuration?.properties ?? []),
  ])
  if (configuration) checkControllerListeners(args, { ...configuration, properties }, logger)
  // An existing node may need other voters to finish starting, and they need these credentials first.
  if (
    credentials.node?.joining &&
    directory &&
    files.stat(`${directory}/${META_PROPERTIES_FILE}`)
  ) {
    await writeCredentials(credentials, directory)
  }
  const running = await run(credentials.security, properties)
  const published: PublishedLogin[] = []
  const close = async (): Promise<void> => {
    try {
      for (const login of published) login.remove()
    } finally {
      await running.close()
    }
  }
  try {
    for (const address of running.addresses.split(',')) {
      try {
        published.push(await openLoginRecord(parseAddress(address).port, process.env))
      } catch (error) {
        // Discovery is optional if the files can go in the data directory: --command-config still works.
        if (directory === undefined) throw error
      }
    }
    const target = directory ?? published[0]!.directory
    const joinFile = await writeCredentials(credentials, target)
    const logins = writeLoginFiles(credentials, running.addresses, target)
    for (const login of published) login.publish(logins[0]!.properties, args.host)
    return { ...running, logins, joinFile, close }
  } catch (error) {
    await close()
    throw error
  }
}
