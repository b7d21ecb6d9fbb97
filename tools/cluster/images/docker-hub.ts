// Docker Hub allows only names of the form ACCOUNT/NAME. It refuses a longer one as if the login were wrong.

const HOST = /^((index|registry-1)\.docker\.io|docker\.io|registry\.hub\.docker\.com)\//;

/** With the one host name for which Docker and Helm both find the login of `docker login`. */
export const withUsualHost = (prefix: string): string => prefix.replace(HOST, "docker.io/");

/** Docker takes a first part for a host only if it has a dot or a port, or is localhost. */
export const isOnDockerHub = (prefix: string): boolean =>
  HOST.test(prefix) || !/^([^/]*[.:]|localhost(\/|$))/.test(prefix);

/** Why Docker Hub would refuse every name below this prefix; undefined if it would not. */
export function dockerHubFault(prefix: string): string | undefined {
  const isNested = isOnDockerHub(prefix) && prefix.replace(HOST, "").includes("/");
  return isNested
    ? "on Docker Hub the path is only the account, as in docker.io/ACCOUNT"
    : undefined;
}
