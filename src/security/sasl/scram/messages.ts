import { invalidCredentials } from '../exchange.ts'

const VALUE = '[\\x01-\\x2b\\x2d-\\x7f]+'
const PRINTABLE = '[\\x21-\\x2b\\x2d-\\x7e]+'
const SASL_NAME = '(?:[\\x01-\\x2b\\x2d-\\x3c\\x3e-\\x7f]|=2C|=3D)+'
const BASE64 = '(?:[a-zA-Z0-9/+]{4})*(?:[a-zA-Z0-9/+]{3}=|[a-zA-Z0-9/+]{2}==)?'
const EXTENSIONS = `(?:,[A-Za-z]+=${VALUE})*`

const CLIENT_FIRST = new RegExp(
  `^n,(?:a=(?<authzid>${SASL_NAME}))?,(?:m=${VALUE},)?n=(?<name>${SASL_NAME}),r=(?<nonce>${PRINTABLE})(?<extensions>${EXTENSIONS})$`,
)
const CLIENT_FINAL = new RegExp(
  `^c=(?<binding>${BASE64}),r=(?<nonce>${PRINTABLE})${EXTENSIONS},p=(?<proof>${BASE64})$`,
)
const SERVER_FIRST = new RegExp(
  `^(?:m=${VALUE},)?r=(?<nonce>${PRINTABLE}),s=(?<salt>${BASE64}),i=(?<iterations>[0-9]+)${EXTENSIONS}$`,
)
const SERVER_FINAL = new RegExp(`^(?:e=(?<error>${VALUE})|v=(?<signature>${BASE64})${EXTENSIONS})$`)

/** The client's first message: `n,[a=authorization id],n=user,r=nonce[,extensions]`. */
export interface ClientFirst {
  /** Empty if absent. */
  readonly authorizationId: string
  readonly name: string
  readonly nonce: string
  /** Each as `,name=value`. */
  readonly extensions: string
  /** The signed part. As in Kafka, it omits the reserved `m=` attribute. */
  readonly bare: string
}

/** @throws SaslError */
export function parseClientFirst(token: Buffer): ClientFirst {
  const { authzid = '', name, nonce, extensions } = groupsOf(CLIENT_FIRST, token, 'client first')
  return {
    authorizationId: authzid,
    name: nameOf(name!),
    nonce: nonce!,
    extensions: extensions!,
    bare: `n=${name},r=${nonce}${extensions}`,
  }
}

/** Returns an extension's value. If the extension is repeated, the last value wins. */
export function extensionOf({ extensions }: ClientFirst, name: string): string | undefined {
  const key = `,${name}=`
  const at = extensions.lastIndexOf(key)
  return at < 0 ? undefined : extensions.slice(at + key.length).split(',', 1)[0]
}

/** The client's final message: `c=channel binding,r=nonce,p=proof`. */
export interface ClientFinal {
  readonly nonce: string
  readonly proof: Buffer
  readonly withoutProof: string
}

/** @throws SaslError */
export function parseClientFinal(token: Buffer): ClientFinal {
  const { binding, nonce, proof } = groupsOf(CLIENT_FINAL, token, 'client final')
  return {
    nonce: nonce!,
    proof: Buffer.from(proof!, 'base64'),
    withoutProof: `c=${binding},r=${nonce}`,
  }
}

/** The server's response to the client's first message. */
export interface ServerFirst {
  readonly nonce: string
  readonly salt: Buffer
  readonly iterations: number
}

export const serverFirstText = ({ nonce, salt, iterations }: ServerFirst): string =>
  `r=${nonce},s=${salt.toString('base64')},i=${iterations}`

/** @throws SaslError */
export function parseServerFirst(token: Buffer): ServerFirst {
  const { nonce, salt, iterations } = groupsOf(SERVER_FIRST, token, 'server first')
  return { nonce: nonce!, salt: Buffer.from(salt!, 'base64'), iterations: Number(iterations) }
}

/**
 * Returns the server's signature.
 * @throws SaslError if the server reports an error
 */
export function parseServerFinal(token: Buffer): Buffer {
  const { error, signature } = groupsOf(SERVER_FINAL, token, 'server final')
  if (error !== undefined) throw invalidCredentials(`the SCRAM server returned an error: ${error}`)
  return Buffer.from(signature!, 'base64')
}

/** Escapes a user name for SCRAM messages. */
export const saslNameOf = (name: string): string =>
  name.replaceAll('=', '=3D').replaceAll(',', '=2C')

const nameOf = (saslName: string): string => saslName.replaceAll('=2C', ',').replaceAll('=3D', '=')

function groupsOf(
  pattern: RegExp,
  token: Buffer,
  name: string,
): Readonly<Record<string, string | undefined>> {
  const match = pattern.exec(token.toString())
  if (match === null) throw invalidCredentials(`the SCRAM ${name} message is malformed`)
  return match.groups!
}
