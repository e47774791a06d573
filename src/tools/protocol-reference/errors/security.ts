import type { ErrorTexts } from '../types.ts'

/** Errors of authentication and authorization. */
export const security = {
  TOPIC_AUTHORIZATION_FAILED: {
    meaning: 'The client is not authorized to perform this operation on the topic.',
    cause: 'No ACL allows the operation, or an ACL denies it.',
    reaction: 'The client reports the error without retrying.',
  },
  GROUP_AUTHORIZATION_FAILED: {
    meaning: 'The client is not authorized to perform this operation on the group.',
    cause: 'No ACL allows the operation, or an ACL denies it.',
    reaction: 'The client reports the error without retrying.',
  },
  CLUSTER_AUTHORIZATION_FAILED: {
    meaning: 'The client is not authorized to perform this operation on the cluster.',
    cause: 'No ACL allows the operation, or an ACL denies it.',
    reaction: 'The client reports the error without retrying.',
  },
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: {
    meaning: 'The client is not authorized to use this transactional id.',
    cause: 'No ACL allows the operation, or an ACL denies it.',
    reaction: 'The client reports the error without retrying.',
  },
  UNSUPPORTED_SASL_MECHANISM: {
    meaning: 'The SASL mechanism is not enabled on the node.',
    cause: "The client's `sasl.mechanism` is not in the listener's `sasl.enabled.mechanisms`.",
    reaction: 'The client reports the error. The response lists the enabled mechanisms.',
  },
  ILLEGAL_SASL_STATE: {
    meaning: 'The request is not valid in the current SASL state.',
    cause: 'A token arrived before the handshake, or the listener does not use SASL.',
    reaction: 'The client closes the connection.',
  },
  SASL_AUTHENTICATION_FAILED: {
    meaning: 'SASL authentication failed.',
    cause: 'The user does not exist, or the password is wrong. The node does not reveal which.',
    reaction: 'The client reports the error and closes the connection.',
  },
  SECURITY_DISABLED: {
    meaning: 'Authorization is not enabled on the cluster.',
    cause: '`authorizer.class.name` is not set.',
    reaction: 'The client reports the error.',
  },
  DELEGATION_TOKEN_AUTH_DISABLED: {
    meaning: 'Delegation tokens are not enabled on the cluster.',
    cause: '`delegation.token.secret.key` is not set on the brokers.',
    reaction: 'The client reports the error.',
  },
  DELEGATION_TOKEN_NOT_FOUND: {
    meaning: 'The delegation token does not exist.',
    cause: 'The token expired and was removed, or the `hmac` is wrong.',
    reaction: 'The client requests a new token.',
  },
  DELEGATION_TOKEN_OWNER_MISMATCH: {
    meaning: 'The client is neither the owner nor a renewer of the delegation token.',
    cause: 'Only the owner and the renewers can renew or expire a token.',
    reaction: 'The client reports the error.',
  },
  DELEGATION_TOKEN_REQUEST_NOT_ALLOWED: {
    meaning: 'Delegation token requests are not allowed on this connection.',
    cause: 'The client is not authenticated, or authenticated with a delegation token.',
    reaction: 'The client reports the error. Authenticate with a password or a client certificate.',
  },
  DELEGATION_TOKEN_AUTHORIZATION_FAILED: {
    meaning: 'The client is not authorized to perform this operation on the delegation token.',
    cause: 'No ACL allows the operation, or an ACL denies it.',
    reaction: 'The client reports the error without retrying.',
  },
  DELEGATION_TOKEN_EXPIRED: {
    meaning: 'The delegation token has expired.',
    cause: 'The token was not renewed in time.',
    reaction: 'The client requests a new token.',
  },
  INVALID_PRINCIPAL_TYPE: {
    meaning: 'The principal type is not supported.',
    cause: 'The principal type is not `User`.',
    reaction: 'The client reports the error.',
  },
  UNACCEPTABLE_CREDENTIAL: {
    meaning: 'The credential does not meet the requirements.',
    cause: 'The user name is empty, or `iterations` is out of range.',
    reaction: 'The client reports the error.',
  },
  PRINCIPAL_DESERIALIZATION_FAILURE: {
    meaning: 'The controller cannot deserialize the client principal.',
    cause: 'Brokers and controllers have different `principal.builder.class` settings.',
    reaction: 'The client reports the error. Fix the configuration.',
  },
} satisfies ErrorTexts
