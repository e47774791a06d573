import { readNamedFile } from '../../../../env/disk/host-files.ts'
import type { LoginFiles } from '../../../embedded/nodes/security/client-files.ts'

/** Reads a user's librdkafka settings. An unsecured broker has none. */
export function readKcatSettings(login: LoginFiles | undefined): Map<string, string> {
  const text = login === undefined ? '' : readNamedFile(login.kcat).toString()
  return new Map(
    [...text.matchAll(/([^=\n]+)=([^\n]*)/g)].map(([, name, value]) => [name!, value!]),
  )
}
