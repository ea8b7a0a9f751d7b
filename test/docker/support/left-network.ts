/**
 * A busy Docker engine can refuse to remove a network whose containers are all removed. Compose then
 * fails, and leaves the volumes. That is no fault of Sheaf's, unless a container is left too.
 */

/**
 * A bash function `compose` that calls this program. After that refusal, it removes the volumes of
 * `$COMPOSE_PROJECT_NAME` and succeeds.
 */
export function tolerantCompose(program: readonly string[]): string {
  return `compose() {
    [[ " $* " == *" down --volumes "* ]] || { ${program.join(" ")} "$@"; return; }
    local said own="label=com.docker.compose.project=$COMPOSE_PROJECT_NAME"
    said=$(${program.join(" ")} "$@" 2>&1) && return
    echo "$said" >&2
    [[ $said == *"has active endpoints"* && -z $(docker ps --all --quiet --filter "$own") ]] || return 1
    docker volume ls --quiet --filter "$own" | xargs -r docker volume rm >&2
  }`;
}
