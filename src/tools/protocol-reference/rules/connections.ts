import type { RuleChapter } from '../types.ts'

export const connections: RuleChapter = {
  title: 'Connections',
  rules: [
    {
      title: 'Order of responses',
      apis: ['ApiVersions', 'Fetch', 'JoinGroup'],
      text: [
        'A client can send several requests without waiting. The responses on one connection arrive in request order, so a waiting Fetch or JoinGroup delays all later ones. Use separate connections for fetching and for the group coordinator.',
        'The broker copies `correlationId` into the response without checking it. It can be negative or repeated.',
      ],
    },
    {
      title: 'When the broker closes the connection',
      apis: ['ApiVersions'],
      text: [
        'The protocol has no general error response. The broker closes the connection without a response in these cases:',
        [
          'The API key is unknown.',
          'The version is too new, or has been removed. ApiVersions is the only exception.',
          'The body ends before its last field.',
          'The size is negative or exceeds `socket.request.max.bytes` (default: 100 MiB).',
        ],
        'The broker ignores unknown tagged fields, and bytes after the last field of the body. `clientId` can be null.',
      ],
    },
    {
      title: 'Version negotiation',
      apis: ['ApiVersions'],
      text: [
        'ApiVersions is optional, and the broker stores no negotiated version: each request states its own.',
        'Send the newest ApiVersions that the client supports. If it is too new, the broker responds in version 0, with UNSUPPORTED_VERSION and the supported range of ApiVersions itself. Read `errorCode` first, because it is the first field of every version, and then retry with a version in that range.',
        '`clientSoftwareName` and `clientSoftwareVersion` cause INVALID_REQUEST unless they consist of ASCII letters, digits, dots and hyphens, and start and end with a letter or digit.',
        'Kafka 4 advertises Produce from version 0, but rejects versions 0 to 2. Without version 0 in the range, librdkafka would disable compression (KAFKA-18659).',
      ],
    },
    {
      title: 'Order of SASL requests',
      apis: ['SaslHandshake', 'SaslAuthenticate', 'ApiVersions'],
      text: [
        'On a SASL listener, send at most one successful ApiVersions, then SaslHandshake, and then the tokens. Any other request before the handshake closes the connection. Between the handshake and the last token, it gets ILLEGAL_SASL_STATE.',
        'Mechanism names are case-sensitive. UNSUPPORTED_SASL_MECHANISM comes with the list of enabled mechanisms.',
        [
          'After SaslHandshake v1, each token is the `authBytes` of a SaslAuthenticate request. Wrong credentials get SASL_AUTHENTICATION_FAILED.',
          'After SaslHandshake v0, each token is an `int32` size and the bytes, without a header, in both directions. Wrong credentials only close the connection.',
        ],
      ],
    },
    {
      title: 'SASL tokens',
      apis: ['SaslAuthenticate'],
      text: [
        [
          '`PLAIN` has one token: an authorization id, a zero byte, the user, a zero byte and the password. The authorization id must be empty or equal to the user. The response to it is an empty token, which the client must read.',
          '`SCRAM` has two round trips (RFC 5802). The first response has the nonce, the salt and the iteration count, and the second has the server signature. Channel binding is not supported.',
          '`OAUTHBEARER` succeeds with an empty token. For an invalid token, the broker returns error code 0 and a JSON status. SASL_AUTHENTICATION_FAILED follows only after the client has acknowledged that status with the byte 1.',
        ],
      ],
    },
    {
      title: 'Reauthentication',
      apis: ['SaslHandshake', 'SaslAuthenticate'],
      text: [
        'If `sessionLifetimeMs` is above 0, repeat SaslHandshake and SaslAuthenticate on the same connection before that time has passed (KIP-368). Send no other request between them. Another user gets SASL_AUTHENTICATION_FAILED, and another mechanism closes the connection. If the lifetime is 0, a second handshake gets ILLEGAL_SASL_STATE.',
      ],
    },
    {
      title: 'Throttling',
      apis: ['Produce', 'Fetch', 'AlterClientQuotas'],
      text: [
        'Exceeding a byte-rate quota is not an error. The broker responds immediately with `throttleTimeMs`, and then reads nothing from that connection for that time (KIP-219). The client should wait as long, or its next request can time out.',
        'A throttled Produce has succeeded, so do not repeat it. A throttled Fetch returns no topics at all.',
      ],
    },
  ],
}
