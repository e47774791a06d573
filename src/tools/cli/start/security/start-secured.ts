import { NodeDisk } from '../../../../env/disk/node-disk.ts'
import type { Logger } from '../../../../env/logger.ts'
import { systemClock } from '../../../../env/time/clock.ts'
import { META_PROPERTIES_FILE } from '../../../../storage/file-names.ts'
import type { BrokerSecurity } from '../../../embedded/nodes/security/broker-security.ts'
import { writeLoginFiles } from '../../../embedded/nodes/security/client-files.ts'
import type { StartResult } from '../../discovery/started.ts'
import type { StartArguments } from '../options/arguments.ts'
import { writeCredentials } from './credential-files.ts'
import { type CredentialOptions, prepareCredentials } from './credentials.ts'
import { GeneratedFiles } from './generated-files.ts'
import { type LoginDirectory, openLoginDirectory } from './login-directory.ts'
import { checkControllerListeners } from './node-settings.ts'

export interface SecuredStartOptions extends Omit<CredentialOptions, 'files'> {
  readonly logger: Logger
  /** Returns the directory for the client files of an in-memory broker, if that of its port is in use. */
  readonly openStateDirectory: () => Promise<string>
}

/**
 * Starts brokers that require TLS or authentication, and writes the client configuration files.
 *
 * @throws Error with a user-facing message
 */
export async function startSecured(
  args: StartArguments,
  { directory, configuration, logger, openStateDirectory }: SecuredStartOptions,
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
    const target = new GeneratedFiles(directory, logger)
    await writeCredentials(credentials, target)
    target.saveDigests()
  }
  const running = await run(credentials.security, properties)
  let loginDirectory: LoginDirectory | undefined
  const close = async (): Promise<void> => {
    try {
      loginDirectory?.remove()
    } finally {
      await running.close()
    }
  }
  try {
    if (directory === undefined) {
      loginDirectory = await openLoginDirectory(running.addresses, process.env)
    }
    const target = new GeneratedFiles(
      directory ?? loginDirectory?.path ?? (await openStateDirectory()),
      logger,
    )
    const joinFile = await writeCredentials(credentials, target)
    const written = writeLoginFiles(credentials.security, running.addresses, target)
    const logins = written.map((each) => each.files)
    target.saveDigests()
    const isLoginRestricted = credentials.security.isRestricted(logins[0]!.user)
    return { ...running, logins, firstLogin: written[0], joinFile, isLoginRestricted, close }
  } catch (error) {
    await close()
    throw error
  }
}
