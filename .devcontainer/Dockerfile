# Development container for editors and hosted workspaces. It builds natively on x86-64
# and Arm. Debian 14 (forky) is the first release with GCC 16.
FROM debian:forky
COPY labs/packages.txt /opt/labs/
COPY labs/framework/scripts/*-packages.sh labs/framework/scripts/find-python.sh /opt/labs/framework/scripts/
# Docker Desktop shows a Windows folder as owned by root, so git must trust other owners.
RUN apt-get update -qq \
 && sh /opt/labs/framework/scripts/install-packages.sh student judges pages debug figures export \
 && apt-get install -y -qq --no-install-recommends \
    ca-certificates git less nano openssh-client procps redis-tools sudo \
 && git config --system --add safe.directory '*' \
 && rm -rf /var/lib/apt/lists/* /opt/labs \
 && useradd --create-home --shell /bin/bash student \
 && printf '%s\n' 'student ALL=(ALL) NOPASSWD: ALL' 'Defaults env_keep += "DYNAMO_*"' >/etc/sudoers.d/student
USER student
# DYNAMO_CONTAINER tells the kit that the user's browser and downloads are outside.
ENV LANG=C.UTF-8 DYNAMO_CONTAINER=1
