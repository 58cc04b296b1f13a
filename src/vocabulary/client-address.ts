/** The name of `clients.address` among the nodes. The alert rules know it too. */
export const CLIENT_ADDRESS = "client-address";
