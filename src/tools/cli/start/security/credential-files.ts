import { propertiesText } from '../../../../protocol/java/properties.ts'
import { AUTHORITY_FILE } from '../../../embedded/nodes/security/client-files.ts'
import { AUTHORITY_KEY_FILE, type Credentials, PASSWORDS_FILE } from './credentials.ts'
import type { GeneratedFiles } from './generated-files.ts'

const JOIN_FILE = 'join.properties'
const TRUSTSTORE_FILE = 'truststore.p12'
/** The truststore holds no secrets, but Java clients require a password. */
export const TRUSTSTORE_PASSWORD = 'changeit'
/** The leading line break makes it safe to append the file to one that does not end with one. */
const JOIN_HEADER = '\n# Append to the server.properties of each joining node. Contains secrets.\n'

/**
 * Writes the generated passwords, the certificate authority and the settings for joining nodes, readable
 * only by their owner.
 *
 * @returns the path of the settings for joining nodes, if there are any
 */
export async function writeCredentials(
  { security: { tls }, generatedPasswords, node }: Credentials,
  files: GeneratedFiles,
): Promise<string | undefined> {
  if (generatedPasswords.size > 0) files.write(PASSWORDS_FILE, propertiesText(generatedPasswords))
  if (tls !== undefined) {
    const { key, certificate } = tls.authority
    const { truststore } = await import('../../../../security/tls/stores/truststore.ts')
    files.write(AUTHORITY_KEY_FILE, key)
    files.write(AUTHORITY_FILE, certificate)
    files.write(TRUSTSTORE_FILE, truststore(certificate, TRUSTSTORE_PASSWORD))
  }
  if (node?.joining === undefined) return undefined
  return files.write(JOIN_FILE, JOIN_HEADER + propertiesText(node.joining))
}
